! A solver diverges. Five lines of its namelist differ from the good run's, and one of them matters.
module settings
  use mpi
  implicit none
  character(40) :: title = ''
  integer :: nx = 16, ny = 16, max_sweeps = 100, report_every = 100
  real(8) :: recharge = 0, river_level = 0, leakage = 0, relaxation = 1, tolerance = 1d-6
  integer :: rank, ranks, ierror
contains
  subroutine read_settings(path)
    character(*), intent(in) :: path
    integer :: unit
    namelist /aquifer/ title, nx, ny, recharge, river_level, leakage
    namelist /solver/ relaxation, tolerance, max_sweeps, report_every
    if (rank == 0) then
      open (newunit=unit, file=path, status='old', action='read')
      read (unit, nml=aquifer)
      read (unit, nml=solver)
      close (unit)
    end if
    call share_integer(nx)
    call share_integer(ny)
    call share_real(recharge)
    call share_real(river_level)
    call share_real(leakage)
    call share_real(relaxation)
    call share_real(tolerance)
    call share_integer(max_sweeps)
  end subroutine

  subroutine share_integer(item)
    integer, intent(inout) :: item
    call MPI_Bcast(item, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, ierror)
  end subroutine

  subroutine share_real(item)
    real(8), intent(inout) :: item
    call MPI_Bcast(item, 1, MPI_DOUBLE_PRECISION, 0, MPI_COMM_WORLD, ierror)
  end subroutine
end module

module groundwater
  use settings
  implicit none
  real(8), allocatable :: head(:, :), defect(:, :)
  integer :: rows
contains
  subroutine exchange()
    integer :: below, above
    below = merge(rank - 1, MPI_PROC_NULL, rank > 0)
    above = merge(rank + 1, MPI_PROC_NULL, rank < ranks - 1)
    call MPI_Sendrecv(head(1, rows), nx, MPI_DOUBLE_PRECISION, above, 0, head(1, 0), nx, MPI_DOUBLE_PRECISION, &
                      below, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierror)
    call MPI_Sendrecv(head(1, 1), nx, MPI_DOUBLE_PRECISION, below, 1, head(1, rows + 1), nx, MPI_DOUBLE_PRECISION, &
                      above, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierror)
  end subroutine

  subroutine sweep(residual)
    real(8), intent(out) :: residual
    real(8) :: local
    integer :: i, j
    call exchange()
    do j = 1, rows
      do i = 1, nx
        defect(i, j) = (head(i - 1, j) + head(i + 1, j) + head(i, j - 1) + head(i, j + 1) + recharge) / (4 + leakage) - head(i, j)
      end do
    end do
    head(1:nx, 1:rows) = head(1:nx, 1:rows) + relaxation * defect
    local = sum(defect**2)
    call MPI_Allreduce(local, residual, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, ierror)
    residual = sqrt(residual)
  end subroutine
end module

program several_changes
  use groundwater
  implicit none
  character(200) :: path
  real(8) :: residual
  integer :: sweeps

  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, ierror)
  call get_command_argument(1, path)
  call read_settings(trim(path))
  rows = ny / ranks
  allocate (head(0:nx + 1, 0:rows + 1), defect(nx, rows))
  head = 0
  head(0, :) = river_level

  do sweeps = 1, max_sweeps
    call sweep(residual)
    if (rank == 0 .and. mod(sweeps, report_every) == 0) print '(a,i0,a,es11.4)', 'sweep ', sweeps, ': residual = ', residual
    if (residual < tolerance) exit
  end do
  if (sweeps > max_sweeps) then
    if (rank == 0) print '(a)', 'ERROR: the solver has not converged'
    call MPI_Finalize(ierror)
    stop 1
  end if
  if (rank == 0) print '(2a,i0,a)', trim(title), ': converged after ', sweeps, ' sweeps'
  call MPI_Finalize(ierror)
end program
