! At -O3 the loop has a vectorised version for contiguous arrays, and a scalar one for others.
module sweeps
contains
  subroutine blend(a, b, c)
    real(8), intent(in) :: a(:,:), b(:,:)
    real(8), intent(out) :: c(:,:)
    integer :: i, j
    do j = 1, size(c, 2)
      do i = 1, size(c, 1)
        c(i,j) = 2 * a(i,j) + b(i,j) ! BLEND
      end do
    end do
  end subroutine
end module

program versions
  use mpi
  use sweeps
  implicit none
  real(8) :: a(8,3), b(8,3), c(8,3)
  integer :: ierr, n
  call MPI_Init(ierr)
  call MPI_Comm_size(MPI_COMM_SELF, n, ierr)
  a = 1; b = 2
  call blend(a(1:8:2*n,1:2*n), b(1:4,1:2*n), c(1:4*n,1:2*n))
  call MPI_Barrier(MPI_COMM_SELF, ierr) ! BETWEEN
  call blend(a(1:2:n,1:2*n), b(1:2,1:2*n), c(1:2*n,1:2*n))
  print *, c(1,1)
  call MPI_Finalize(ierr)
end program
