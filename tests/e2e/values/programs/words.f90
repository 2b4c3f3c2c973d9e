! Components and a type whose names are words of gdb's parser.
program words
  use mpi
  implicit none
  type :: shape
    integer :: size = 2
    integer :: real = 7
  end type
  type, extends(shape) :: ring
    integer :: holes = 1
  end type
  type :: group
    integer :: rank
    integer, allocatable :: size(:)
    character(len=:), allocatable :: kind
    type(ring) :: shape
  end type
  class(shape), allocatable :: one
  type(group) :: world
  character(len=:), allocatable :: title
  integer :: i, e
  call MPI_Init(e)
  allocate(ring :: one)
  world%size = [5, 6]
  world%kind = 'all'
  title = 'tide'
  do i = 1, 3
    world%rank = i
    call MPI_Barrier(MPI_COMM_SELF, e) ! BEFORE
    call MPI_Barrier(MPI_COMM_SELF, e) ! VISIT
  end do
  print *, world%rank
  print *, world%size(2) + one%size
  print *, size(world%size)
  print *, sum(world%size)
  print *, allocated(world%size)
  print *, world%shape%real
  print *, world%shape%shape%size * world%shape%holes
  print *, world%kind == 'all' .and. world%rank > 2
  print *, len(world%kind) + len(title)
  call MPI_Finalize(e)
end program
