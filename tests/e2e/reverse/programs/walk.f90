! Loops, recursion, array statements and MPI calls to step through. Each local has a name of its own.
module steps
  implicit none
contains
  recursive subroutine factorial(n, product)
    integer, intent(in) :: n
    integer, intent(inout) :: product
    if (n > 1) then
      call factorial(n - 1, product)
      product = product * n
    end if
  end subroutine

  subroutine shift(edge, ghost)
    use mpi_f08
    real(8), intent(in) :: edge(3)
    real(8), intent(inout) :: ghost(3)
    integer :: me
    me = 0
    call MPI_Comm_rank(MPI_COMM_WORLD, me)
    call MPI_Sendrecv(edge, 3, MPI_REAL8, 1 - me, 0, & ! EXCHANGE
                      ghost, 3, MPI_REAL8, 1 - me, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE)
  end subroutine
end module

program walk
  use mpi_f08, only: MPI_Init, MPI_Finalize
  use steps
  implicit none
  integer :: turn, i, total
  real(8), allocatable :: field(:, :)
  call MPI_Init()
  allocate(field(3, 0:2), source=0d0)
  total = 1 ! FIRST
  do turn = 1, 50
    total = 1
    call factorial(2 + mod(turn, 2), total)
    do i = 1, 3
      field(i, 1) = 100 * turn + & ! FILL
                    i
    end do
    call shift(field(:, 1), field(:, 0))
    field(1:2, 2) = field(2:3, 0) ! SECTION
  end do
  print '(a, f6.0)', 'last ', field(2, 2) ! PRINT
  call MPI_Finalize() ! LAST
end program
