! Writes integers to a text file.
program tally
  use mpi
  implicit none
  integer :: error, rank, calls, total, step
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  calls = 0
  do step = 1, 10
    calls = calls + 10
    call MPI_Allreduce(calls, total, 1, MPI_INTEGER, MPI_SUM, MPI_COMM_WORLD, error)
  end do
  if (rank == 0) then
    open(10, file='state.txt', status='replace')
    write(10, '(A,I10)') 'calls', calls
    write(10, '(3I10)') 0, 18 * step, calls + 1
    close(10)
  end if
  call MPI_Barrier(MPI_COMM_WORLD, error)
  call MPI_Finalize(error)
end program
