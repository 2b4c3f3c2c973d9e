! At -O2, pointers replace the counters of these loops, and the bounds of the automatic array are dropped.
module sweeps
  integer :: nx, ny, ghosts
  real(8), allocatable :: u(:, :), w(:, :)
  real(8) :: width
contains
  subroutine halve
    width = 1
    width = width / 2 ! HALVED
  end subroutine

  subroutine forward
    integer :: i, j
    do j = 1, ny
      do i = 1, nx ! HEAD
        w(i, j) = u(i, j) / (u(i - 1, j) + 1) ! FORWARD
      end do
    end do
  end subroutine

  subroutine backward
    integer :: i, j
    do j = 2, ny, 2
      do i = nx, 1, -1
        u(i, j) = w(i, j) / (u(i + 1, j) + 2) ! BACKWARD
      end do
    end do
  end subroutine

  subroutine across
    integer :: i, j
    do i = 1, nx
      do j = 1, ny
        w(i, j) = 0 ! ACROSS
      end do
    end do
  end subroutine

  subroutine in_pairs(a, b)
    real(8) :: a(64), b(64)
    integer :: i
    do i = 1, 64
      a(i) = 2 * b(i) + a(i) ! PAIRS
    end do
  end subroutine

  subroutine measure(step, ratio)
    integer :: step, i
    real(8) :: ratio, first, total
    first = 0
    total = 1
    do i = 1, nx
      if (step == 1) then
        first = first + ieor(i * i * i, ny) ! HOISTED
      end if
      total = total + ieor(i * i * i, ny)
    end do
    ratio = first / total
  end subroutine

  subroutine shrinking
    integer :: i, j
    do j = 1, ny
      do i = 1, nx
        w(i, j) = w(i, j) / (u(i, j) + 3) ! SHRINKING
      end do
      ny = ny - 1
    end do
  end subroutine

  subroutine buffered
    real(8), dimension(2, 1-ghosts:nx+ghosts) :: line
    integer :: i, j
    do j = 1, ny
      do i = 1 - ghosts, nx + ghosts
        line(1, i) = 1 / u(i, j)
        line(2, i) = sqrt(u(i, j))
      end do
      do i = 1, nx
        w(i, j) = line(1, i + 1) / line(2, i - 1) ! BUFFERED
      end do
    end do
  end subroutine
end module

program main
  use mpi
  use sweeps
  real(8) :: a(64), b(64)
  call MPI_Init(ierror)
  nx = 5 + command_argument_count()
  ny = nx - 1
  ghosts = nx - 4
  allocate (u(0:nx+1, ny), w(nx, ny)) ! ALLOCATE
  u = reshape([(i, i = 1, size(u))], shape(u))
  a = 1 ! WHOLE
  b = [(i, i = 1, 64)]
  call halve
  call forward
  call backward
  call in_pairs(a, b)
  call buffered
  do i = 1, nx - 2
    call measure(i, a(i))
  end do
  call across
  call shrinking
  do i = 1, 3
    if (i > 1) then
      call MPI_Barrier(MPI_COMM_WORLD, ierror) ! GENERIC
    end if
  end do
  call MPI_Finalize(ierror)
  print *, w(2, 2), a(3)
end program
