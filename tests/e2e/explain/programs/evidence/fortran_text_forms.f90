! A table's second column is too large on two ranks. The argument chooses its format.
program forms
  use mpi
  implicit none
  integer :: e, rank, ranks, i
  character(20) :: form
  real(8) :: x
  call MPI_Init(e)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, e)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, e)
  call get_command_argument(1, form)
  x = 1.37d0 * ranks**1.1d0 ! BUG: the result depends on the number of ranks
  if (rank == 0) then
    open(10, file='table.txt', status='replace')
    write(10, *) 'results'
    do i = 1, 3
      select case (form)
      case ('d');        write(10, '(2D16.7)') 0.5d0 * i, x * i
      case ('touching'); write(10, '(2ES12.5)') 0.5d0 * i, -x * i
      case ('stars');    write(10, '(2F8.3)') 0.5d0 * i, (x / 1.3d0)**20 * i
      case ('exponent'); write(10, '(2ES14.5)') 0.5d0 * i, (x / 1.3d0)**400 * i
      case ('comma');    write(10, '(F6.3,";",F6.3)', decimal='comma') 0.5d0 * i, x * i
      case ('semicolon'); write(10, '(F5.3,";",F5.3)') 0.5d0 * i, x * i
      case ('wall');     write(10, '(A,F8.3)') 'wall shear stress =', x * i
      end select
    end do
    close(10)
  end if
  call MPI_Finalize(e)
end program
