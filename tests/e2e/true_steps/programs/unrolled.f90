! With -funroll-loops, one pass of the machine loop makes several time steps.
program unrolled
  use mpi
  integer :: ierr, it, n
  real(8) :: x, y
  call MPI_Init(ierr)
  n = 20 + command_argument_count()
  do it = 1, n
    x = it
    call MPI_Allreduce(x, y, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, ierr)
  end do
  call MPI_Finalize(ierr)
end
