! The steps of ring.c, with a row of a matrix as the message.
program ring
  use mpi_f08
  implicit none
  integer :: rank, ranks, step, sum, sums(0:19), cells(2, 8), incoming(8)
  double precision :: used
  type(MPI_Request) :: request
  type(MPI_Status) :: status
  call MPI_Init()
  call MPI_Comm_rank(MPI_COMM_WORLD, rank)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks)
  open(10, file='missing.flag', status='old', iostat=sum)
  sum = 0
  do step = 0, 19
    sums(step) = sum ! STEP
    cells = mod(sum, 1000)
    call MPI_Irecv(incoming, 8, MPI_INTEGER, MPI_ANY_SOURCE, step, MPI_COMM_WORLD, request)
    call MPI_Send(cells(1, :), 8, MPI_INTEGER, mod(rank + 1, ranks), step, MPI_COMM_WORLD)
    call MPI_Wait(request, status)
    call cpu_time(used)
    sum = sum + incoming(8) + status%MPI_TAG + int(mod((MPI_Wtime() + used) * 1d6, 1d3))
  end do
  call MPI_Allreduce(MPI_IN_PLACE, sum, 1, MPI_INTEGER, MPI_SUM, MPI_COMM_WORLD)
  print '(a,i0,a,i0)', 'rank ', rank, ' sum ', sum ! LATE
  call MPI_Finalize()
end program
