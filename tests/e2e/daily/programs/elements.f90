! An element and a call look alike.
module counting
contains
  integer function tally(calls)
    integer :: calls
    calls = calls + 1
    tally = calls
  end function
end module

program elements
  use counting
  use mpi
  implicit none
  type slab
    integer :: t(2, 3) = reshape([1, 2, 3, 4, 5, 6], [2, 3])
  end type
  type(slab) :: s
  integer :: i = 2, order(2) = [3, 1], calls = 0, e
  call MPI_Init(e)
  if (e == 0) call abort()
  print *, s%t(i, order(1)), tally(calls)
end program
