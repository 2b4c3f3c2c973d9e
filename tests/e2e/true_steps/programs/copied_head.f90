! At -O2, the branches of the inlined subroutine get their own copies of the loop's lines.
module state
  real(8) :: q(4), dt
  integer :: code
contains
  subroutine advance(k, a, b)
    integer :: k
    real(8) :: a, b
    select case (k)
    case (1)
      q(2) = a + b
    case (2)
      q(2) = a - b
    case (3)
      q(2) = a * b
    case default
      q(2) = 0
    end select
    if (a > b) then
      dt = a
    else
      dt = b
    end if
    if (k == 2) then
      code = 11
    else
      code = 22
    end if
  end subroutine
end module

program copied_head
  use mpi
  use state
  integer :: ierr, it
  call MPI_Init(ierr)
  do it = 1, 3
    call advance(it + command_argument_count(), dble(it), 2.5d0)
    call MPI_Barrier(MPI_COMM_WORLD, ierr)
  end do
  print *, q(2), dt, code
  call MPI_Finalize(ierr)
end
