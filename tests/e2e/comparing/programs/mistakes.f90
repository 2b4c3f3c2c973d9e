! A sweep over a grid, of which parting_test.py makes faulty versions.
subroutine sweep(n, u, v)
  integer :: n, i, j
  real(8) :: u(0:n+1, 0:n+1), v(0:n+1, 0:n+1)
  do j = 1, n
    do i = 1, n
      v(i, j) = 0.25d0 * (u(i-1, j) + u(i+1, j) &
                        + u(i, j-1) &
                        + u(i, j+1))
    end do
  end do
end subroutine

program mistakes
  use mpi
  implicit none
  integer :: n, i, error
  real(8), allocatable :: u(:, :), v(:, :)
  call MPI_Init(error)
  n = 20
  call MPI_Bcast(n, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, error)
  allocate(u(0:n+1, 0:n+1), v(0:n+1, 0:n+1))
  u = reshape([(sqrt(real(i, 8)), i = 1, size(u))], shape(u))
  v = 0
  call sweep(n, u, v)
  call MPI_Bcast(v, size(v), MPI_DOUBLE_PRECISION, 0, MPI_COMM_WORLD, error)
  call MPI_Finalize(error)
end program
