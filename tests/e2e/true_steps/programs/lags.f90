! Each pass computes before its first MPI call.
module limits
contains
  subroutine choose(t, dt)
    real(8), intent(in) :: t
    real(8), intent(out) :: dt
    dt = 0.5d0 / (1 + t)
    if (dt < 0) print *, dt
  end subroutine
end module
program lags
  use mpi_f08
  use limits
  implicit none
  integer, parameter :: aa = 1, bb = 2, cc = 3
  integer :: n
  real(8) :: t, dt
  call mpi_init()
  t = aa + bb - cc
  do n = 1, 40
    call choose(t, dt)
    call mpi_allreduce(mpi_in_place, dt, 1, mpi_real8, mpi_min, mpi_comm_world)
    t = t + dt
    call mpi_barrier(mpi_comm_world)
  end do
  print *, t, n
  call mpi_finalize()
end program
