! A pointer outlives its target, and a local sum starts without a value.
program fortran_errors
  use mpi
  implicit none
  integer :: ierr
  real(8), pointer :: field(:), alias(:)
  real(8), volatile :: sink
  call MPI_Init(ierr)
  allocate(field(50)) ! field
  field = command_argument_count()
  alias => field
  call report(field)
  deallocate(field) ! release
  sink = alias(7) ! use
  call MPI_Finalize(ierr)
contains
  subroutine report(values)
    real(8), intent(in) :: values(:)
    real(8), volatile :: total ! total
    real(8) :: global
    total = total + sum(values) + 1 ! add
    call MPI_Allreduce(total, global, 1, MPI_REAL8, MPI_MAX, MPI_COMM_WORLD, ierr) ! reduce
  end subroutine
end program
