! Rank 1 ends with a text of its own.
module grid
  implicit none
  real :: depth(4) = [1, 2, 3, 4]
contains
  subroutine check(cell)
    integer, intent(in) :: cell
    if (depth(cell) > 2.5) error stop 'too deep'
  end subroutine
end module

program main
  use mpi
  use grid
  implicit none
  integer :: rank, ierr
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  call check(rank + 2)
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  call MPI_Finalize(ierr)
end program
