! An integer power overflows. A race elsewhere has no part in the printed number.
program main
  use mpi
  implicit none
  integer :: ranks, ierr, i, digits
  real :: charge, speed, top, field(1000)
  call MPI_Init(ierr)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, ierr)
  field = [(real(i * ranks), i = 1, 1000)]
  top = 0
  !$omp parallel do reduction(max:top)
  do i = 1, 1000
    speed = sqrt(field(i))
    top = max(top, speed)
  end do
  print *, 'top', top
  digits = 24 + ranks
  charge = 1.5 * 10**digits ! BUG
  print *, 'charge =', charge
  call MPI_Finalize(ierr)
end program
