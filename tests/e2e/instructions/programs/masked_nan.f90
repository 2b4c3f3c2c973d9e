program masked
  implicit none
  include 'mpif.h'
  real(8), allocatable :: a(:), b(:), ratio(:)
  integer, allocatable :: wet(:)
  integer :: ierr, i, n
  call MPI_Init(ierr)
  n = 103 + command_argument_count()
  a = [(100d0 + i, i = 1, n)]; b = a + 200; ratio = a; wet = [(mod(i, 2), i = 1, n)]
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  where (wet == 1)
    ratio = a / b
  elsewhere
    ratio = 3 * b
  end where
  call MPI_Barrier(MPI_COMM_WORLD, ierr) ! END
  print *, 'result =', sqrt(-sum(ratio))
  call MPI_Finalize(ierr)
end program
