! Module variables and array layouts. The tests find lines by their upper-case comments.
module grid
  implicit none
  type cell
    integer :: id
    real :: mass
  end type
  integer :: columns = 3
  real, allocatable :: field(:, :)
  type(cell) :: cells(2) = [cell(1, 0.5), cell(2, 1.5)]
end module

subroutine unrelated(x, n)
  implicit none
  integer :: n
  real :: x(n, *)
  x(1, 1) = 9 ! UNRELATED
end subroutine

program fields
  use mpi
  use grid
  implicit none
  integer :: ierr, j
  integer, target :: table(4, 3)
  integer, pointer :: section(:, :)
  call MPI_Init(ierr)
  table = reshape([(j, j = 1, 12)], [4, 3])
  section => table(1:4:2, 3:1:-1)
  allocate(field(0:1, columns), source=-1.0) ! ALLOCATE
  do j = 1, columns - 1
    field(:, j) = j
  end do
  call unrelated(field, 2) ! FILLED
  do j = 1, 3
    call MPI_Send(j, 1, MPI_INTEGER, MPI_PROC_NULL, j, MPI_COMM_WORLD, ierr) ! SEND
  end do
  call MPI_Finalize(ierr)
end program
