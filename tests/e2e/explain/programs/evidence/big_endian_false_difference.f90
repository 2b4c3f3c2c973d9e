! A field whose last bits depend on the number of ranks.
program big
  use mpi
  integer :: e, rank, ranks, i
  call MPI_Init(e)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, e)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, e)
  if (rank == 0) write(10) [((sin(0.01d0 * i) + 1.5d0) * (1 + (ranks - 1) * 3d-16), i = 1, 600)]
  if (rank == 0) close(10)
  call MPI_Finalize(e)
end program
