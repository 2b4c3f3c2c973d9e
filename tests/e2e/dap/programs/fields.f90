! Arrays with their own bounds, a derived type and a module.
module settings
  integer :: cycles = 12
end module

program fields
  use mpi
  use settings
  implicit none
  type cell
    real(8) :: mass
  end type
  type(cell) :: corner
  integer, allocatable :: line(:)
  integer :: grid(2, 3), i, error
  call MPI_Init(error)
  allocate(line(-5:499994))
  do i = -5, 499994
    line(i) = 2 * i
  end do
  grid = reshape([11, 21, 12, 22, 13, 23], [2, 3])
  corner%mass = cycles + 0.5d0
  deallocate(line) !* filled *
  call MPI_Finalize(error)
end program
