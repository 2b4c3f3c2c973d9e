! The mass of a spherical shell, whose grid is made long before it is used. The cells go to a binary file.
module sphere
  implicit none
  integer, parameter :: n = 14
  real(8) :: inner = 1, outer = 30d0, density = 1, tilt = 0
  real(8) :: edges(0:n), centres(n), cells(n)
contains
  subroutine divide(from, to)
    real(8), intent(in) :: from, to
    integer :: i
    do i = 0, n
      edges(i) = from + (to - from) * i / (n + 3)
    end do
    centres = (edges(0:n - 1) + edges(1:n)) / 2
  end subroutine
end module

program shell
  use mpi
  use sphere
  implicit none
  real(8) :: mass
  integer :: rank, ierror, unit, step
  namelist /body/ inner, outer, density, tilt
  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  open (newunit=unit, file='shell.nml', status='old')
  read (unit, nml=body)
  close (unit)
  if (rank == 1) call divide(inner, outer)
  call MPI_Bcast(centres, n, MPI_DOUBLE_PRECISION, 1, MPI_COMM_WORLD, ierror)
  do step = 1, 20
    call MPI_Barrier(MPI_COMM_WORLD, ierror)
  end do
  cells = density * centres**2 * sqrt(1 - tilt * centres)
  mass = sum(cells)
  if (rank == 0) then
    open (newunit=unit, file='shell.bin', access='stream', status='replace')
    write (unit) cells
    close (unit)
    if (command_argument_count() > 0) print *, 'mass =', mass
  end if
  call MPI_Finalize(ierror)
end program
