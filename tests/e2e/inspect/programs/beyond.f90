! Writes far beyond an array. That crashes, and a build with bounds checks names the index.
program beyond
  use mpi
  implicit none
  integer :: ierr, i
  real(8), allocatable, volatile :: a(:)
  call mpi_init(ierr)
  allocate(a(10))
  i = -2000000000 + command_argument_count()
  call mpi_barrier(mpi_comm_world, ierr)
  a(i) = 1
  call mpi_finalize(ierr)
end program
