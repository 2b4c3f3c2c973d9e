! With -O2 -fno-inline, the calls for the sum and the minimum share one instruction.
subroutine combine(x, op)
  use mpi
  real(8) :: x, w
  character :: op
  integer :: e
  if (op == '+') then
    call MPI_Allreduce(x, w, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, e)
  else if (op == '>') then
    call MPI_Allreduce(x, w, 1, MPI_DOUBLE_PRECISION, MPI_MAX, MPI_COMM_WORLD, e)
  else if (op == '<') then
    call MPI_Allreduce(x, w, 1, MPI_DOUBLE_PRECISION, MPI_MIN, MPI_COMM_WORLD, e)
  else
    stop 1
  end if
  x = w
end subroutine
program red
  use mpi
  integer :: e, rank
  real(8) :: share
  character, volatile :: op
  call MPI_Init(e)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, e)
  share = 10.25d0 + rank
  op = '+'
  call combine(share, op)
  if (rank == 0) print *, 'points', share
  call MPI_Finalize(e)
end program
