! Locals and dummy arguments that the optimiser drops, and a bad index.
module opaque
  use iso_c_binding
  implicit none
  real(8), volatile :: seen
  interface
    real(c_double) function erf_of(x) bind(c, name='erf')
      import
      real(c_double), value :: x
    end function
  end interface
contains
  subroutine sweep(n, scale, table, offset)
    integer, intent(in) :: n, offset
    real(8), intent(in) :: scale
    real(8), intent(inout) :: table(*)
    real(8) :: factor, term
    integer :: i, slot
    factor = scale * n
    seen = erf_of(factor) ! FACTOR
    do i = 1, n
      term = seen * 0 + 2 * i
      seen = erf_of(term) ! TERM
    end do
    seen = erf_of(seen)
    seen = 1 ! AFTER
    slot = offset * 1000 ! SLOT
    table(slot) = seen ! STORE
  end subroutine
end module

program dropped
  use mpi
  use opaque
  implicit none
  integer :: error, offset
  real(8) :: table(4)
  call MPI_Init(error)
  offset = 2000000 + command_argument_count() ! OFFSET
  call MPI_Bcast(offset, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, error)
  call sweep(3 + command_argument_count(), 0.5d0, table, offset)
  print *, table(1)
  call MPI_Finalize(error)
end program
