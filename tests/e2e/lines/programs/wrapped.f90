! A wrapper of MPI, and an endless loop.
subroutine share(value)
  use mpi
  real(8) :: value
  integer :: error
  call MPI_Bcast(value, 1, MPI_DOUBLE_PRECISION, 1, MPI_COMM_WORLD, error)
end subroutine

program wrapped
  use mpi
  implicit none
  integer :: me, error, step
  real(8) :: dt, mass
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, me, error)
  step = 0
  mass = 0
  do ! ENDLESS
    step = step + 1
    dt = 0.5d0 * step * me
    call share(dt) ! SHARE
    call share(mass)
    if (step == 3) exit
    if (me == 0) then
      mass = step
    end if
  end do
  step = 0 ! LAST
  call MPI_Finalize(error)
end program ! END
