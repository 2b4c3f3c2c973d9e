! In a parallel loop, gfortran puts the next statement between the test and the body of an array statement.
program region
  use mpi
  implicit none
  integer :: ierr, i, marks(4)
  real(8) :: own(3)
  call mpi_init(ierr)
  !$omp parallel do private(own) num_threads(1)
  do i = 1, 4
    own = i + 0.5d0 ! FIRST
    marks(i) = i ! NEXT
  end do
  print *, marks ! LAST
  call mpi_finalize(ierr)
end program
