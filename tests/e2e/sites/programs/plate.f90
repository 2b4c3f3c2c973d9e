! For compilers other than gfortran, so it uses mpif.h: the files of MPI's modules are the compiler's own.
module plate
  implicit none
  type cell
    integer :: id
    double precision :: heat(2)
  end type cell
  integer :: rank, turn
  double precision, allocatable :: grid(:,:)
  type(cell) :: corner
contains
  subroutine relax(field, factor)
    double precision, intent(inout) :: field(:,:)
    double precision, intent(in) :: factor
    integer :: j
    do j = 1, size(field, 2)
      field(2, j) = field(2, j) * factor + rank ! RELAX
    end do
  end subroutine relax
end module plate

program sheet
  use plate
  implicit none
  include 'mpif.h'
  integer :: error, i, fixed(3)
  double precision :: own, total
  call MPI_Init(error) ! INIT
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  allocate (grid(0:2, -1:0))
  grid = reshape([(dble(i), i = 1, 6)], [3, 2])
  fixed = [7, 8, 9]
  corner = cell(rank, [0.5d0, 1.5d0])
  do turn = 1, 3
    call relax(grid, 2d0) ! CALL
    own = grid(1, 0) ! OWN
    call MPI_Allreduce(own, total, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, error) ! REDUCE
  end do
  print '(a, f0.1)', 'result: ', total ! PRINT
  call MPI_Finalize(error)
end program sheet
