module solver
  use parallel
  implicit none
  type step_controls
    integer(8) :: material
    integer :: most_sweeps, root
    character(4) :: order
    logical :: reports
    real(8) :: shrink, supply, rate
  end type
  integer :: cells
  real(8), allocatable :: field(:), table(:)
contains
  real(8) function stable_step(controls)
    type(step_controls), intent(in) :: controls
    real(8) :: dt(1)
    dt = 1
    do while (dt(1) > 0.1d0)
      dt(1) = dt(1) * controls%shrink
    end do
    call broadcast(dt, controls%root)
    stable_step = dt(1)
  end function

  subroutine solve(rhs, weight, most_sweeps)
    real(8), intent(in) :: rhs(:), weight
    integer, intent(in) :: most_sweeps
    real(8) :: next(cells), change
    integer :: sweep, i
    do sweep = 1, most_sweeps
      !$omp parallel do
      do i = 1, cells
        next(i) = (rhs(i) + weight * (field(i - 1) + field(i + 1))) / (1 + 2 * weight)
      end do
      change = sum((next - field(1:cells))**2)
      field(1:cells) = next
      call exchange_ghosts(field)
      if (.not. global_sum(change) > 1d-5) return
    end do
    call fatal('the solver does not converge')
  end subroutine

  subroutine advance(controls)
    type(step_controls), intent(in) :: controls
    real(8) :: dt, source
    integer :: order
    read (controls%order, *) order
    if (order /= 2) call fatal('unknown order')
    call exchange_ghosts(field)
    dt = stable_step(controls)
    source = table(controls%material) * sqrt(controls%supply)
    call solve(field(1:cells) + dt * source, dt * controls%rate, controls%most_sweeps)
  end subroutine
end module
