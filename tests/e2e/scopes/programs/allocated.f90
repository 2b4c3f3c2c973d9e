program allocated
  use mpi
  implicit none
  integer :: e
  call MPI_Init(e)
  call look(3)
  call MPI_Finalize(e)
contains
  subroutine look(n)
    integer :: n
    integer, allocatable :: heap(:)
    allocate (heap(4:5), source=n)
    print *, heap ! FRESH
    print *, heap ! SETTLED
  end subroutine
end program
