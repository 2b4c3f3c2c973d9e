program allocated
  use mpi
  implicit none
  integer :: e
  call MPI_Init(e)
  call clear_stack(); call look(3)
  call MPI_Finalize(e)
contains
  subroutine look(n)
    integer :: n
    integer, allocatable :: heap(:)
    allocate (heap(4:5), source=n)
    print *, heap ! FRESH
    print *, heap ! SETTLED
  end subroutine
  ! The pending fields of the descriptor hold old bytes of the stack, which could give an unreadable address.
  subroutine clear_stack()
    integer, volatile :: bytes(1024)
    bytes = 0
  end subroutine
end program
