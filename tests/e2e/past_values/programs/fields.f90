! Module variables, allocatable and explicit-shape arrays, and a derived type.
module state
  implicit none
  type particle
    integer :: id
    real(8), allocatable :: path(:)
  end type
  real(8), allocatable :: u(:, :)
  integer :: cycle_count = 0
end module

subroutine relax(n, v, factor)
  implicit none
  integer, intent(in) :: n
  real(8), intent(inout) :: v(n, 2)
  real(8), intent(in) :: factor
  integer :: i
  do i = 2, n
    v(i, 2) = v(i - 1, 2) + factor * (factor + 1) ! RELAX
  end do
end subroutine

program fields
  use mpi
  use state
  implicit none
  type(particle) :: p
  integer :: step, error
  call MPI_Init(error)
  allocate(u(-1:2, 2), p%path(0:3))
  u = 0
  p%path = 0
  do step = 1, 3
    cycle_count = cycle_count + 10
    p%id = step
    p%path(step) = 0.5d0 * step
    call relax(size(u, 1) + command_argument_count(), u, dble(step))
    call MPI_Bcast(p%path, 4, MPI_DOUBLE_PRECISION, 0, MPI_COMM_WORLD, error) ! STEP
  end do
  print *, u(2, 2), p%id, cycle_count
  call MPI_Finalize(error)
end program
