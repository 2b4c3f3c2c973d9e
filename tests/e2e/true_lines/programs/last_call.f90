! gfortran gives both MPI calls the line of the END, because the program has an allocatable array.
program fin
  use mpi
  real(8), allocatable :: u(:)
  integer :: e
  call MPI_Init(e)
  allocate(u(3))
  u = 7
  call MPI_Finalize(e)
end program
