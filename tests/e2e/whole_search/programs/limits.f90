! Three reductions with equal counts, which pass through the same Fortran binding.
program limits
  use mpi
  implicit none
  integer :: rank, step, code, flag, worst
  double precision :: own, least, most
  call MPI_Init(code)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, code)
  do step = 1, 20
    own = step + 0.5d0 * rank
    flag = -step * rank
    call MPI_Allreduce(own, least, 1, MPI_DOUBLE_PRECISION, MPI_MIN, MPI_COMM_WORLD, code) ! LEAST
    call MPI_Barrier(MPI_COMM_WORLD, code)
    call MPI_Allreduce(flag, worst, 1, MPI_INTEGER, MPI_MIN, MPI_COMM_WORLD, code) ! WORST
    call MPI_Barrier(MPI_COMM_WORLD, code)
    call MPI_Allreduce(own, most, 1, MPI_DOUBLE_PRECISION, MPI_MAX, MPI_COMM_WORLD, code) ! MOST
    call MPI_Barrier(MPI_COMM_WORLD, code)
  end do
  call MPI_Barrier(MPI_COMM_WORLD, code) ! LAST
  call MPI_Finalize(code)
end program
