! Arrays of strings whose length is deferred or assumed.
module words
  implicit none
  type :: box
    character(len=:), allocatable :: tags(:), spare(:)
  end type
  character(len=:), allocatable :: names(:), none(:), sheet(:, :)
  type(box) :: b
contains
  subroutine visit(given, plain, kept, odd)
    use mpi
    character(len=:), allocatable :: given(:), own(:)
    character(len=*) :: plain(:), odd(4:)
    character(len=*), allocatable :: kept(:)
    integer :: e
    own = ['abc', 'def']
    call MPI_Barrier(MPI_COMM_SELF, e) ! BEFORE
    call MPI_Barrier(MPI_COMM_SELF, e) ! VISIT
    print *, own, given, plain, kept, odd
  end subroutine
end module
program strings
  use mpi
  use words
  implicit none
  character(len=2), allocatable :: pairs(:)
  integer :: e
  call MPI_Init(e)
  allocate(character(len=5) :: names(0:2))
  names(:) = ['north', 'south', 'east ']
  allocate(pairs(7:8), source=['p7', 'p8'])
  sheet = reshape(['a1', 'a2', 'b1', 'b2'], [2, 2])
  b%tags = ['xy', 'zw']
  call visit(names, names, pairs, names(0:2:2))
  call MPI_Finalize(e)
end program
