! Broadcasts its settings, and keeps the bound of an array in a module.
module mesh
  integer :: n, cells = 8
  real(8) :: u(8), width = 0.5d0
end module
program bounds
  use mpi
  use mesh
  call MPI_Init(ierr)
  call MPI_Comm_size(MPI_COMM_WORLD, nranks, ierr)
  call MPI_Bcast(cells, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, ierr)
  call MPI_Bcast(width, 1, MPI_DOUBLE_PRECISION, 0, MPI_COMM_WORLD, ierr)
  n = cells / nranks
  u = width * n
  call MPI_Allreduce(MPI_IN_PLACE, u, 1, MPI_DOUBLE_PRECISION, MPI_MAX, MPI_COMM_WORLD, ierr)
  call MPI_Finalize(ierr)
end program
