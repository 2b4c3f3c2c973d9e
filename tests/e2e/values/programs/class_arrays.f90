! Polymorphic arrays whose bounds or strides differ from those of their memory. The program prints the truth.
module class_arrays
  implicit none
  type :: cell
    integer :: id
  end type
contains
  subroutine tell(text, numbers)
    character(*) :: text
    integer :: numbers(:)
    print '(a, " is", *(1x, i0))', text, numbers
  end subroutine

  subroutine look(plain, shifted, gaps, n)
    use mpi_f08
    integer :: n
    class(cell) :: plain(:), shifted(n:), gaps(:)
    call MPI_Barrier(MPI_COMM_WORLD) ! LOOK
    call tell('plain(1)%id', [plain(1)%id])
    call tell('plain(4)%id', [plain(4)%id])
    call tell('shifted(1)%id', [shifted(1)%id])
    call tell('gaps(2)%id', [gaps(2)%id])
    call tell('sum(gaps%id)', [gaps(1)%id + gaps(2)%id])
    call tell('lbound(shifted,1)', [lbound(shifted, 1)])
    call tell('ubound(plain,1)', [ubound(plain, 1)])
  end subroutine
end module

program main
  use class_arrays
  use mpi_f08
  implicit none
  class(cell), allocatable, target :: cells(:), others(:)
  class(cell), pointer :: odd(:)
  type(cell) :: fixed(0:3)
  integer :: i
  call MPI_Init()
  allocate(cells(0:3), others(4))
  do i = 0, 3
    cells(i)%id = 10 + i
    others(i + 1)%id = 21 + i
    fixed(i)%id = 30 + i
  end do
  call look(cells, others, cells(0:3:2), -1)
  odd => others(1:4:2)
  call MPI_Barrier(MPI_COMM_WORLD) ! END
  call tell('fixed(3:0:-1)%id', fixed(3:0:-1)%id)
  call tell('others(4:1:-1)%id', [(others(i)%id, i = 4, 1, -1)])
  call tell('odd(2)%id', [odd(2)%id])
  call MPI_Finalize()
end program
