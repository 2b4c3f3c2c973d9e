! Prints the root of a negative number.
program root
  use mpi
  implicit none
  integer :: rank, error
  real(8) :: energy, speed, total
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  energy = 1.5d0 - 2 * rank
  speed = sqrt(energy)
  call MPI_Allreduce(speed, total, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, error)
  if (rank == 0) print *, 'speed', total, ' energy', energy
  call MPI_Finalize(error)
end program
