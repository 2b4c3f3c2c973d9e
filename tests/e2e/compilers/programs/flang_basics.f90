! A race, assumed-shape arguments and a printed NaN.
module state
  real(8) :: depth(8) = 4, speed(8), total = 0
contains
  subroutine roots(o, x)
    real(8) :: o(:), x(:)
    o = sqrt(x) ! ROOT
  end subroutine
end module
program basics
  use state
  implicit none
  include 'mpif.h'
  integer :: ierr, j
  call MPI_Init(ierr)
  !$omp parallel do num_threads(2)
  do j = 1, 8
    total = total + depth(j) ! RACE
  end do
  depth(3) = depth(3) - 9 ! LOWER
  call roots(speed, depth)
  print *, 'speed =', speed(3)
  call MPI_Finalize(ierr)
end program
