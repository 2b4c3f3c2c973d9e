! A time loop without a counter in its head, around a kernel with a loop over cells.
program time_loop
  use mpi
  implicit none
  integer :: me, ierr, step
  real(8) :: dt, heat(5)

  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, me, ierr)
  heat = [1d0, 2d0, 3d0, 4d0, 5d0]
  step = 0

  do
    step = step + 1
    dt = 0.1d0 * step * (me + 1)
    call MPI_Allreduce(MPI_IN_PLACE, dt, 1, MPI_DOUBLE_PRECISION, MPI_MIN, MPI_COMM_WORLD, ierr)
    call warm(heat, dt)
    if (step == 8) exit
    if (me == 0) then
      print *, step, dt, heat(5)
    end if
  end do
  call MPI_Finalize(ierr)
end program

subroutine warm(field, span)
  implicit none
  real(8) :: field(5), span, gain
  integer :: i
  do i = 1, 5
    gain = span * field(i); field(i) = field(i) + gain
  end do
  field(1) = 1d0
end subroutine
