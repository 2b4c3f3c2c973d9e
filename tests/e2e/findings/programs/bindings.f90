! Two ranks. The argument names a mistake to make. A comment marks each line that a finding must name.
module with_module
  use mpi
  implicit none
  real(8), allocatable :: dots(:)
contains
  subroutine sum_up(n, values)
    integer :: n, ierr
    real(8) :: values(n)
    call MPI_Allreduce(MPI_IN_PLACE, values, n, MPI_REAL, MPI_SUM, MPI_COMM_WORLD, ierr) ! kind
  end subroutine

  subroutine wrong_kind()
    allocate(dots(2))
    dots = 1
    call sum_up(2, dots)
  end subroutine

  ! gfortran gives these waits the line of the `if`.
  subroutine lines(rank)
    integer :: rank, ierr, value, request, status(MPI_STATUS_SIZE)
    request = MPI_REQUEST_NULL
    if (rank == 1) then
      call MPI_Wait(request, status, ierr)
      call MPI_Irecv(value, 1, MPI_INTEGER, 0, 9, MPI_COMM_WORLD, request, ierr)

      call MPI_Wait(request, status, ierr) ! wait
      call MPI_Wait(request, status, ierr)
    end if
    call MPI_Barrier(MPI_COMM_WORLD, ierr) ! barrier
  end subroutine

  subroutine stale(rank)
    integer :: rank, ierr, pair, copy
    call MPI_Type_contiguous(1, MPI_INTEGER, pair, ierr)
    call MPI_Type_commit(pair, ierr)
    copy = pair
    call MPI_Type_free(pair, ierr) ! free
    if (rank == 0) then
      call MPI_Bcast(rank, 1, copy, 0, MPI_COMM_SELF, ierr) ! stale
      call MPI_Abort(MPI_COMM_WORLD, 1, ierr)
    end if
  end subroutine

  ! The packing counts from 0.
  subroutine underflow(rank)
    integer :: rank, i
    allocate(dots(8))
    do i = 1, 4
      dots(i - rank) = 0.1d0 * i ! underflow
    end do
    deallocate(dots) ! deallocate
  end subroutine
end module

subroutine overflow()
  use mpi_f08
  implicit none
  integer :: points, total
  points = 1500 * 1000 * 1000
  call MPI_Allreduce(points, total, 1, MPI_INTEGER, MPI_SUM, MPI_COMM_WORLD) ! overflow
end subroutine

subroutine scalar_status(rank)
  implicit none
  include 'mpif.h'
  integer :: rank, ierr, value, status, steps(8), requests(2)
  common /state/ status, steps
  requests = MPI_REQUEST_NULL
  call MPI_Waitall(2, requests, MPI_STATUSES_IGNORE, ierr)
  call MPI_Sendrecv(rank, 1, MPI_INTEGER, 1 - rank, 0, value, 1, MPI_INTEGER, 1 - rank, 0, &
                    MPI_COMM_WORLD, status, ierr) ! status
end subroutine

subroutine no_ierror()
  implicit none
  include 'mpif.h'
  integer :: steps
  steps = 7
  call MPI_Bcast(steps, 1, MPI_INTEGER, 0, MPI_COMM_WORLD) ! ierror
end subroutine

program main
  use with_module
  implicit none
  integer :: rank, ierr, i
  character(20) :: mistake
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  do i = 1, command_argument_count()
    call get_command_argument(i, mistake)
    if (mistake == 'kind') call wrong_kind()
    if (mistake == 'lines') call lines(rank) ! lines
    if (mistake == 'stale') call stale(rank)
    if (mistake == 'underflow') call underflow(rank)
    if (mistake == 'overflow') call overflow()
    if (mistake == 'status') call scalar_status(rank)
    if (mistake == 'ierror') call no_ierror()
  end do
  call MPI_Finalize(ierr)
end program
