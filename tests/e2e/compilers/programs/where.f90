! gfortran gives all code of the construct the line of its head.
module fields
  real(8), allocatable :: a(:), b(:), ratio(:), twice(:)
end module

program masked
  use fields
  implicit none
  include 'mpif.h'
  integer, allocatable :: wet(:)
  integer :: ierr, i, n
  call MPI_Init(ierr)
  n = 103 + command_argument_count()
  a = [(100d0 + i, i = 1, n)]
  b = a + 200
  ratio = a
  wet = [(mod(i, 2), i = 1, n)]
  where (wet == 1)
    ratio = a / b ! WET
  elsewhere
    ratio = 3 * b ! DRY
  end where
  twice = a
  where (wet == 1)
    twice = b + b ! SUM
  elsewhere
    twice = 2 * b ! PRODUCT
  end where
  call MPI_Bcast(ratio, n, MPI_REAL8, 0, MPI_COMM_WORLD, ierr) ! END
  call MPI_Finalize(ierr)
end program
