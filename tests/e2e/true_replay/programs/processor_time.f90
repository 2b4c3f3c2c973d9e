program processor_time
  use mpi
  implicit none
  integer :: error, step, id
  double precision :: now, total
  call MPI_Init(error)
  id = getpid()
  do step = 1, 3
    call cpu_time(now)
    call MPI_Allreduce(now, total, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, error)
    print '(A,I0,1X,F12.6)', 'used ', id, total
  end do
  call MPI_Finalize(error)
end program
