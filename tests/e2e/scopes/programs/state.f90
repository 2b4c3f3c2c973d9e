module state
  integer :: step, n = 100, twice = 1
  real(8) :: dt = 0.5
  real(8), allocatable :: u(:,:), never(:)
  type cell
    integer :: id
    real :: mass
  end type
  type(cell) :: cells(3) = [cell(1, 0.5), cell(2, 1.5), cell(3, 2.25)]
  private twice
end module

module helpers
  use state
end module
