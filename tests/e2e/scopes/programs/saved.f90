! gfortran describes `calls` as a constant.
program saved
  use mpi
  integer :: calls = 100
  real :: dt
  real(8) :: wide
  call MPI_Init(ierr)
  do i = 1, 3
    dt = 0.1 * i
    wide = 0.1d0 * i
    !$omp parallel num_threads(1)
    calls = calls + i
    !$omp end parallel
    print *, dt == 0.2, wide ! SAVED
  end do
  call MPI_Finalize(ierr)
end program
