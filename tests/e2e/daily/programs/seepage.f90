! Groundwater in a strip of soil: implicit time steps, each solved by Jacobi sweeps.
module soil
  use mpi
  implicit none
  integer, parameter :: n = 12
  integer :: rank, ranks, ierr
contains
  subroutine exchange(head)
    real(8), intent(inout) :: head(0:n+1)
    integer :: left, right
    left = merge(rank - 1, MPI_PROC_NULL, rank > 0)
    right = merge(rank + 1, MPI_PROC_NULL, rank < ranks - 1)
    call MPI_Sendrecv(head(n), 1, MPI_REAL8, right, 0, head(0), 1, MPI_REAL8, left, 0, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierr)
    call MPI_Sendrecv(head(1), 1, MPI_REAL8, left, 1, head(n+1), 1, MPI_REAL8, right, 1, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierr)
  end subroutine

  subroutine solve(head, rain)
    real(8), intent(inout) :: head(0:n+1)
    real(8), intent(in) :: rain
    real(8) :: supply(n), next(n), change, largest
    integer :: i
    do i = 1, n
      supply(i) = head(i) + 0.25d0 * rain
    end do
    sweeps: do
      call exchange(head)
      do i = 1, n
        next(i) = (supply(i) + head(i-1) + head(i+1)) / 3
      end do
      change = maxval(abs(next - head(1:n)))
      head(1:n) = next
      call MPI_Allreduce(change, largest, 1, MPI_REAL8, MPI_MAX, MPI_COMM_WORLD, ierr)
      if (largest < 1d-4) exit sweeps
    end do sweeps
  end subroutine
end module

program seepage
  use soil
  implicit none
  real(8) :: head(0:n+1), water
  integer :: day
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, ierr)
  head = 1
  do day = 1, 9
    call solve(head, max(0d0, day - 3d0))
    call MPI_Reduce(sum(head(1:n)), water, 1, MPI_REAL8, MPI_SUM, 0, MPI_COMM_WORLD, ierr)
    if (rank == 0) print '(a, i2, f12.5)', 'day', day, water
  end do
  call MPI_Finalize(ierr)
end program
