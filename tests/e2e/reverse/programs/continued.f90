! When optimised, the statement begins before its loops, and the inner loop lies in the middle of its line.
module plates
  type :: plate
    integer :: rows, columns
    real(8) :: step
    real(8), allocatable :: heat(:,:)
  end type
contains
  subroutine relax(new, old)
    type(plate), intent(inout) :: new, old
    integer :: i, j
    !$omp do
    do j = 1, new%columns
      do i = 1, new%rows
        new%heat(i,j) = (old%heat(i-1,j) + old%heat(i+1,j) + old%heat(i,j-1) + old%heat(i,j+1)) / new%step ! RELAX
      end do
    end do
  end subroutine

  subroutine cool(new)
    type(plate), intent(inout) :: new
    integer :: j
    do j = 1, new%columns
      new%heat(:,j) = new%heat(:,j) / new%step ! COOL
    end do
  end subroutine
end module

program continued
  use mpi
  use plates
  implicit none
  type(plate) :: a, b
  integer :: ierr, n
  call MPI_Init(ierr)
  call MPI_Comm_size(MPI_COMM_SELF, n, ierr)
  a%rows = 2 * n; a%columns = 3 * n; a%step = 2
  allocate(a%heat(0:3,0:4), source=1d0)
  b = a
  call relax(a, b)
  call cool(a)
  print *, a%heat(2,3)
  call MPI_Finalize(ierr)
end program
