! Attributes, keys and error handlers, which MPI's Fortran layers handle without the C functions.
#ifdef F08
#define HANDLE(kind) type(kind)
#else
#define HANDLE(kind) integer
#endif
module callbacks
#ifdef F08
  use mpi_f08
#else
  use mpi
#endif
  implicit none
  integer(8), volatile :: digest = 0
contains
  subroutine on_copy(comm, key, state, attribute, copy, flag, error)
    HANDLE(MPI_Comm) :: comm
    integer :: key, error
    integer(MPI_ADDRESS_KIND) :: state, attribute, copy
    logical :: flag
    copy = attribute + 10
    flag = .true.
    digest = digest + 1
    error = MPI_SUCCESS
  end subroutine

  subroutine on_delete(comm, key, attribute, state, error)
    HANDLE(MPI_Comm) :: comm
    integer :: key, error
    integer(MPI_ADDRESS_KIND) :: attribute, state
    digest = digest + attribute * state
    error = MPI_SUCCESS
  end subroutine

  subroutine on_old_delete(comm, key, attribute, state, error)
    integer :: comm, key, attribute, state, error
    digest = digest + attribute * state
    error = MPI_SUCCESS
  end subroutine

  subroutine on_error(comm, code)
    HANDLE(MPI_Comm) :: comm
    integer :: code
    digest = -1
  end subroutine
end module

program attributes
  use callbacks
  implicit none
  HANDLE(MPI_Comm) :: first, second
  HANDLE(MPI_Datatype) :: real8, pair
  HANDLE(MPI_Errhandler) :: handler
  integer :: key, type_key, old_key, old_value, error
  integer, save :: old_state = 1000
  integer(MPI_ADDRESS_KIND) :: attribute
  integer(MPI_ADDRESS_KIND), save :: state = 100
  logical :: found
  call mpi_init(error)
  call mpi_comm_dup(MPI_COMM_WORLD, first, error)
  call mpi_comm_create_errhandler(on_error, handler, error)
  call mpi_comm_set_errhandler(first, handler, error)
  call mpi_comm_create_keyval(on_copy, on_delete, key, state, error)
  call mpi_comm_set_attr(first, key, 5_MPI_ADDRESS_KIND, error)
  call mpi_comm_set_attr(first, key, 6_MPI_ADDRESS_KIND, error) ! 500
  call mpi_comm_dup(first, second, error) ! 1
  call mpi_comm_get_attr(second, key, attribute, found, error)
  if (found) digest = digest + attribute ! 16
  call mpi_type_match_size(MPI_TYPECLASS_REAL, 8, real8, error)
  call mpi_type_contiguous(2, real8, pair, error)
  call mpi_type_create_keyval(MPI_TYPE_NULL_COPY_FN, MPI_TYPE_NULL_DELETE_FN, type_key, state, error)
  call mpi_type_set_attr(pair, type_key, 20_MPI_ADDRESS_KIND, error)
  call mpi_type_get_attr(pair, type_key, attribute, found, error)
  if (found) digest = digest + attribute ! 20
#ifdef F08
  digest = digest + 7007
#else
  call mpi_keyval_create(MPI_NULL_COPY_FN, on_old_delete, old_key, old_state, error)
  call mpi_attr_put(second, old_key, 7, error)
  call mpi_attr_get(second, old_key, old_value, found, error)
  if (found) digest = digest + old_value ! 7
  call mpi_attr_get(first, MPI_TAG_UB, old_value, found, error)
  if (.not. found .or. old_value < 32767) digest = -1
#endif
  call mpi_comm_free(second, error) ! 1600, and 7000
  call mpi_barrier(first, error)
  print '(A,I0)', 'digest ', digest
  call mpi_finalize(error) ! LATE
end program
