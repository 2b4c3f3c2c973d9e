! With -O2, the main program is inlined into main, and the copy of a column is one instruction.
module named_grid
  use mpi
  implicit none
  integer, parameter :: n = 200
  real(8), allocatable :: u(:,:), v(:,:)
  real(8) :: weighed
  integer :: error
  type body
    real(8) :: mass(2) = [3, 4]
  end type
contains
  subroutine fill()
    integer :: j
    allocate(u(0:n+1,0:n+1), v(0:n+1,0:n+1), source=0d0)
    !$omp parallel do
    do j = 1, n
      v(:,j) = j + 0.5d0 ! REGION
    end do
  end subroutine
  subroutine copy()
    u(1:n,1:n) = v(1:n,1:n)
  end subroutine
  subroutine weigh(self)
    class(body) :: self
    weighed = self%mass(2) * v(1,1)
  end subroutine
  subroutine solve()
    type(body) :: stone
    call fill()
    call copy()
    call weigh(stone)
    call MPI_Barrier(MPI_COMM_WORLD, error)
    call MPI_Finalize(error) ! LAST
  end subroutine
end module

program driver
  use named_grid
  call MPI_Init(error) ! FIRST
  call solve() ! SECOND
end program
