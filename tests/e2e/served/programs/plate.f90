module counting
  implicit none
  integer :: calls = 0
contains
  integer function bump(by)
    integer, intent(in) :: by
    calls = calls + by
    bump = calls
  end function
end module

program plate
  use mpi
  use counting
  implicit none
  real(4) :: u(0:2, 2)
  integer :: rank, i, j, ierror
  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  u = reshape([((100 * rank + 10 * i + j, i = 0, 2), j = 1, 2)], [3, 2])
  i = bump(1) ! EARLIER
  call MPI_Barrier(MPI_COMM_WORLD, ierror) ! END
  call MPI_Finalize(ierror)
end program
