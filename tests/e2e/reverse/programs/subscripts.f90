! Each kind of Fortran array, as the operand of a statement. An element's value tells its subscripts in the main program.
module kernels
  implicit none
  type patch
    integer :: low, high
    real(8), allocatable :: cells(:,:)
    real(8), pointer :: edge(:)
    real(8) :: corner(-1:1)
  end type
contains
  subroutine shaped(n, from, strided, to)
    integer, intent(in) :: n(2)
    real(8), intent(in) :: from(0:,-1:), strided(:,:)
    real(8), intent(out) :: to(0:,0:)
    integer :: i, j
    call pause
    !$omp parallel do
    do j = 1, n(2)
      do i = 1, n(1)
        to(i,j) = from(i+1,j) * strided(i,j) ! SHAPED
      end do
    end do
    call pause
  end subroutine

  subroutine explicit(low, high, depth, weights, from, to)
    integer :: low, high, depth
    real(8), dimension(low-2:high+3) :: weights
    real(8), dimension(low-depth:high+depth, &
                       low-depth:high+depth) :: from, to
    integer :: i, j
    call pause
    !$omp parallel do
    do j = low, high
      do i = low, high
        to(i,j) = from(i-1,j+1) * weights(i-2) ! EXPLICIT
      end do
    end do
    call pause
  end subroutine

  subroutine sized(rows, n, from, to)
    integer, intent(in) :: rows, n
    real(8) :: from(2:rows+1,0:*), to(rows,*)
    integer :: i, j
    call pause
    !$omp parallel do
    do j = 1, n
      do i = 2, n
        to(i,j) = 2 * from(i,j) ! SIZED
      end do
    end do
    call pause
  end subroutine

  subroutine components(part, total)
    type(patch), intent(in) :: part
    real(8), intent(out) :: total(:)
    integer :: i
    call pause
    !$omp parallel do
    do i = part%low, part%high
      total(i) = part%cells(i,-2) * part%edge(i+4) + part%corner(-1) ! COMPONENTS
    end do
    call pause
  end subroutine

  subroutine locals(n, from, to)
    integer, intent(in) :: n
    real(8), intent(in), target :: from(:,:)
    real(8), intent(out) :: to(n)
    real(8), allocatable :: work(:,:)
    real(8), pointer :: view(:)
    real(8) :: automatic(-n:n)
    integer :: i
    allocate(work(-1:n, 3:4))
    work(:,:) = from(1:n+2, 1:2)
    automatic = [(0.5d0 * i, i = -n, n)]
    view(7:) => from(2, :)
    call keep(work)
    call keep(automatic)
    !$omp parallel do
    do i = 1, n
      to(i) = work(i,4) * automatic(-i) + view(6+i) ! LOCALS
    end do
    call keep(work)
    call keep(automatic)
  end subroutine

  !> The declaration no longer tells the bounds.
  subroutine changed(low, from, to)
    integer :: low
    real(8) :: from(low-2:low+3), to(4)
    integer :: i
    low = low + 1
    call pause
    !$omp parallel do
    do i = 1, 4
      to(i) = 3 * from(i) ! CHANGED
    end do
    call pause
  end subroutine
end module

subroutine pause
  use mpi
  integer :: error
  call MPI_Barrier(MPI_COMM_SELF, error)
end subroutine

subroutine keep(values)
  use mpi
  real(8) :: values(*)
  integer :: error
  call MPI_Bcast(values, 1, MPI_DOUBLE_PRECISION, 0, MPI_COMM_SELF, error)
end subroutine

program subscripts
  use mpi
  use kernels
  implicit none
  real(8), target :: grid(10,10), wide(20,10), line(10)
  real(8), save :: a(10,10), b(10,10), c(10,10), d(6), e(6), f(4)
  type(patch) :: part
  integer :: error, i, j, n, low
  call MPI_Init(error)
  call MPI_Comm_size(MPI_COMM_SELF, low, error)
  n = 5 + low
  grid = reshape([((100 * i + j, i = 1, 10), j = 1, 10)], [10, 10])
  wide = reshape([((-100 * i - j, i = 1, 20), j = 1, 10)], [20, 10])
  line = [(i, i = 1, 10)]
  part = patch(low, n, null(), null(), [0.25d0, 0.5d0, 0.75d0])
  allocate(part%cells(0:9,-3:6), source=grid)
  part%edge(5:) => wide(3,:)
  call shaped([n, n], grid, wide(1:19:2,10:1:-1), a)
  call explicit(low, n, 2 * low, wide, grid, b)
  call sized(n + 4, n, grid, c)
  call components(part, d)
  call locals(n, grid, e)
  call changed(low, line, f)
  print *, a(2,2), b(3,3), c(2,2), d(1), e(1), f(1) ! LAST
  call MPI_Finalize(error)
end program
