program bounds
  use mpi
  implicit none
  integer :: e, cells(-1:1, 2) = 7
  call MPI_Init(e)
  call look(cells, cells, cells, 3)
  call MPI_Finalize(e)
contains
  subroutine look(shaped, sized, endless, n)
    integer :: n, shaped(0:, :), sized(n), endless(n, *)
    integer, allocatable :: heap(:), unused(:)
    allocate (heap(4:5), source=n)
    print *, shaped, sized, heap, allocated(unused)
  end subroutine
end program
