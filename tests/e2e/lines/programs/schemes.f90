! gfortran gives the tests of a SELECT CASE the last line of its branches.
subroutine advance(scheme, u)
  implicit none
  integer :: scheme
  real :: u
  u = u + 1
  select case (scheme) ! SELECT
  case (1)
    u = u * 2
  case (2)
    u = u * 3 ! SECOND
  case default
    u = -999 ! DEFAULT
  end select
end subroutine

program main
  use mpi
  implicit none
  integer :: ierr, step
  real :: u = 0
  call MPI_Init(ierr)
  do step = 1, 3
    call advance(1, u)
  end do
  call MPI_Finalize(ierr)
  print *, u
end program
