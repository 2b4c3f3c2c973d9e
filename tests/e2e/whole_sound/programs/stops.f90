! Rank 0 ends the job with STOP, whose exit code is 0.
program stops
  use mpi
  implicit none
  integer :: rank, code, step
  real(8) :: mine, largest
  call MPI_Init(code)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, code)
  mine = 1
  do step = 1, 100
    mine = mine * 2
    call MPI_Allreduce(mine, largest, 1, MPI_DOUBLE_PRECISION, MPI_MAX, MPI_COMM_WORLD, code)
    if (rank == 0 .and. largest > 1000) stop 'the solution has blown up'
  end do
  call MPI_Finalize(code)
end program
