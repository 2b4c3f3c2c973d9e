! gfortran gives MPI_Init the line of the last statement, because the program has an allocatable array.
program lent
  use mpi
  real(8), allocatable :: u(:)
  integer :: e
  call MPI_Init(e)
  allocate(u(3))
  call fill
  u(1) = sum(u)
  call MPI_Finalize(e)
contains
  subroutine fill
    u = 7
  end subroutine
end program
