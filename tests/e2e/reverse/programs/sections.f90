! Array syntax and intrinsic functions, whose operands the source text does not reveal.
module fields
  implicit none
  integer :: order(4) = [4, 3, 2, 1]
  real(8) :: u(0:5), w(4), z(0:3), m(2, 2), total
  real(8) :: shifted(4), rotated(4), whole(4), picked(4), doubled(4), reversed(4), moved(4), scaled(4)
  real(8) :: flipped(2, 2), squared(2, 2)
  real(8), allocatable :: grid(:, :)
end module

program sections
  use fields
  use mpi
  implicit none
  integer :: error, i, n

  call mpi_init(error)
  n = 4
  u = [(10d0 * i, i = 0, 5)]
  w = [1, 2, 3, 4]
  z = [5, 6, 7, 8]
  m = reshape(w, [2, 2])
  moved = w
  allocate(grid(-1:2, 3:4), source=9d0)
  call mpi_barrier(mpi_comm_world, error) ! the compiler cannot know the values after this

  shifted(1:n) = u(0:n - 1) + u(2:n + 1)
  rotated = cshift(w, 1)
  whole = z
  picked = w(order)
  flipped = transpose(m)
  squared = matmul(m, flipped)
  doubled(:) = z(:) * grid(:, 4)
  reversed = w(4:1:-1)
  moved(2:4) = moved(1:3)
  scaled = w / sum(z)
  w(3) = sqrt(-w(1)) ! ROOT
  total = 0
  total = total + sum(w)
  call mpi_barrier(mpi_comm_world, error)
  print *, total ! LAST
  call mpi_finalize(error)
end program
