! The stencil on one periodic domain, which 1 or 2 ranks divide. With 2, the exchange is missing from step 40 on.
module grid
  implicit none
  integer, parameter :: n = 200
  integer :: planes
  real(8), allocatable :: u(:,:,:), v(:,:,:)
contains
  real(8) function limited(a, b)
    real(8), intent(in) :: a, b
    limited = max(min(a, b + 1), b - 1)
  end function
  subroutine sweep(change)
    real(8), intent(out) :: change
    integer :: i, j, k
    !$omp parallel do
    do k = 1, planes
      do j = 1, n
        do i = 1, n
          v(i,j,k) = limited((u(i-1,j,k) + u(i+1,j,k) + u(i,j-1,k) + u(i,j+1,k) + u(i,j,k-1) + u(i,j,k+1)) / 6, u(i,j,k))
        end do
      end do
    end do
    change = sum(abs(v(1:n,1:n,1:planes) - u(1:n,1:n,1:planes)))
    u(1:n,1:n,1:planes) = v(1:n,1:n,1:planes)
  end subroutine
end module
program stencil
  use mpi_f08
  use grid
  implicit none
  integer :: rank, ranks, step, k
  real(8) :: change, total
  call MPI_Init()
  call MPI_Comm_rank(MPI_COMM_WORLD, rank)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks)
  planes = 2 * n / ranks
  allocate(u(0:n+1,0:n+1,0:planes+1), v(0:n+1,0:n+1,0:planes+1), source=0d0)
  do k = 1, planes
    u(:,:,k) = (rank * planes + k - 1) / n
  end do
  do step = 1, 60
    if (step < 40 .or. ranks == 1) call shift(planes, 0)
    call shift(1, planes + 1)
    call sweep(change)
    call MPI_Allreduce(change, total, 1, MPI_REAL8, MPI_SUM, MPI_COMM_WORLD)
    if (rank == 0 .and. mod(step, 20) == 0) print *, step, total
  end do
  call MPI_Finalize()
contains
  subroutine shift(from, to)
    integer, intent(in) :: from, to
    call MPI_Sendrecv(u(:,:,from), (n+2)**2, MPI_REAL8, ranks-1-rank, 0, u(:,:,to), (n+2)**2, MPI_REAL8, ranks-1-rank, 0, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE)
  end subroutine
end program
