! A namelist lacks a key, which leads to a NaN. With an argument, the program tests for it and aborts.
module layer
  use mpi
  implicit none
  integer, parameter :: nx = 30, ny = 15
  real(8) :: depth(0:nx + 1, 0:ny + 1), area(nx, ny), gain(nx, ny), porosity(nx, ny), sand = 0, clay = 0
  integer :: rank, ierror
contains
  subroutine advance()
    integer :: i, j
    do j = 1, ny
      do i = 1, nx
        gain(i, j) = (depth(i - 1, j) + depth(i + 1, j) + depth(i, j - 1) + depth(i, j + 1) - 4 * depth(i, j)) / porosity(i, j)
      end do
    end do
    depth(1:nx, 1:ny) = depth(1:nx, 1:ny) + 0.01d0 * gain
  end subroutine

  subroutine totals(volume, moment)
    real(8), intent(inout) :: volume, moment
    real(8) :: part
    integer :: i, j
    do j = 1, ny
      do i = 1, nx
        part = area(i, j) * depth(i, j)
        volume = volume + part
        moment = moment + part * porosity(i, j)
      end do
    end do
  end subroutine
end module

program missing_key
  use layer
  implicit none
  real(8) :: volume = 0, moment = 0
  integer :: step, unit
  namelist /soil/ sand, clay
  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  open (newunit=unit, file='missing_key.nml', status='old', action='read')
  read (unit, nml=soil)
  close (unit)
  porosity = sand
  porosity(20, 9) = clay
  depth = 2
  area = 25
  do step = 1, 2
    call advance()
    call MPI_Barrier(MPI_COMM_WORLD, ierror)
  end do
  if (command_argument_count() > 0 .and. isnan(depth(1, 1))) then
    print '(a)', 'ERROR: invalid depth'
    call MPI_Abort(MPI_COMM_WORLD, 1, ierror)
  end if
  call totals(volume, moment)
  if (rank == 0) print *, 'volume =', volume, moment
  call MPI_Finalize(ierror)
end program
