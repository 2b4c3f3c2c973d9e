! An included file, and calls that store into their arguments.
subroutine weigh(x, w)
  use mpi
  real(8) :: x, w(2), square, total
  integer :: error
#include "weights.inc"
  total = 0
  error = 0
  call MPI_Allreduce(square, total, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, error) ! REDUCE
  call halve(total, x) ! HALVE
end subroutine

subroutine halve(value, unused)
  real(8) :: value, unused
  value = value / 2 + 0 * unused
end subroutine

program main
  use mpi
  real(8) :: w(2)
  call MPI_Init(ierror)
  call weigh(3d0, w)
  call MPI_Finalize(ierror)
end program
