! An attribute whose delete callback changes `digest`.
module callbacks
  use mpi
  implicit none
  integer :: digest = 0
contains
  subroutine on_delete(comm, key, attribute, state, error)
    integer :: comm, key, error
    integer(MPI_ADDRESS_KIND) :: attribute, state
    digest = int(attribute + state)
    error = MPI_SUCCESS
  end subroutine
end module

program keys
  use callbacks
  implicit none
  integer :: key, copy, step, error
  integer(MPI_ADDRESS_KIND) :: attribute = 5, state = 2
  call mpi_init(error)
  call mpi_comm_create_keyval(MPI_COMM_NULL_COPY_FN, on_delete, key, state, error)
  call mpi_comm_dup(MPI_COMM_WORLD, copy, error)
  call mpi_comm_set_attr(copy, key, attribute, error)
  do step = 1, 5
    call mpi_barrier(copy, error)
  end do
  call mpi_comm_free(copy, error)
  call mpi_barrier(MPI_COMM_WORLD, error)
  call mpi_finalize(error) ! LATE
end program
