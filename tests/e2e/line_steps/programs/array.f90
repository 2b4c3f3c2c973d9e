! Array statements, each of which is a loop over n * n elements.
program array
  use mpi
  implicit none
  integer :: ierr, n
  character(20) :: word
  real(8), allocatable :: a(:,:), b(:,:)
  real(8) :: total
  call mpi_init(ierr)
  call get_command_argument(1, word)
  read (word, *) n
  allocate (a(n,n), b(n,n))
  call random_number(a)
  b = 2 * a ! FIRST
  where (b > 1) a = sin(b)
  total = sum(a - b)
  if (any(a < -5)) stop 1
  print *, total < 0 ! LAST
  call mpi_finalize(ierr)
end program
