! Open MPI's Fortran layer reads the communicator's object.
program transpose_rows
  use mpi
  implicit none
  integer :: e, rank, row, step, a(2), b(2), counts(2) = 1, offsets(2) = [0, 4], types(2)
  call mpi_init(e)
  call mpi_comm_rank(mpi_comm_world, rank, e)
  call mpi_comm_split(mpi_comm_world, 0, rank, row, e)
  types = mpi_integer
  do step = 1, 4
    a = 100*step + rank
    call mpi_alltoallw(a, counts, offsets, types, b, counts, offsets, types, row, e)
    print *, b
  end do
  call mpi_finalize(e)
end program
