! Crashes under libgfortran's handler, with a value that lives only in a vector register.
module kernels
contains
  subroutine deposit(cells, slot, weight)
    real(8), intent(inout) :: cells(*)
    integer(8), value :: slot
    real(8), value :: weight
    cells(slot) = weight ! STORE
  end subroutine
end module

program optimised
  use mpi
  use kernels
  real(8) :: cells(100)
  integer :: error
  call MPI_Init(error)
  call MPI_Barrier(MPI_COMM_WORLD, error)
  call deposit(cells, 2_8**(44 + command_argument_count()), 1.25d0 + command_argument_count())
  print *, cells(1)
  call MPI_Finalize(error)
end program
