! The ring of shift.c, with two dimensions. The argument is the pause of each step in microseconds.
program shift
  use mpi
  use iso_c_binding
  implicit none
  interface
    subroutine usleep(time) bind(c)
      import c_int
      integer(c_int), value :: time
    end subroutine
  end interface
  integer, parameter :: n = 16
  real(8), allocatable :: u(:, :), ages(:)
  integer :: rank, step, ierr, pause, allmin(2)
  character(len=12) :: word

  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  call get_command_argument(1, word)
  read (word, *, iostat=ierr) pause
  if (ierr /= 0) pause = 0
  allocate (u(2, 0:n), ages(32))
  allmin = [5, 6]
  u = 1
  if (rank == 0) u(1, 1) = 1.25
  do step = 1, 40
    ages = step
    call MPI_Sendrecv(u(1, n), 2, MPI_DOUBLE_PRECISION, 1 - rank, 0, u(1, 0), 2, MPI_DOUBLE_PRECISION, 1 - rank, 0, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierr)
    u(:, 1:n) = u(:, 0:n - 1)
    if (rank == 1 .and. step == 23) u(2, 10) = u(2, 10) + 0.5 ! BUG
    if (pause > 0) call usleep(pause)
  end do
  call MPI_Barrier(MPI_COMM_WORLD, ierr) ! LAST
  if (sum(ages) + allmin(1) < 0) print *, u
  call MPI_Finalize(ierr)
end program
