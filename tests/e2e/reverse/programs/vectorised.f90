! At -O3, each loop has only a vectorised version, and straight code for an odd last iteration.
module vector_loops
contains
  subroutine smooth(n, m, new, old, step)
    integer :: n, m, i, j
    real(8) :: new(0:n+1,m), old(0:n+1,m), step
    do j = 1, m
      do i = 1, n ! INNER
        new(i,j) = (old(i-1,j) + old(i+1,j)) / step ! SMOOTH
      end do
    end do
  end subroutine

  subroutine mix(n, x, y, step)
    integer :: n, i
    real(8) :: x(n), y(n), step
    do i = 1, n
      x(i) = x(i) * step ! FIRST
      y(i) = x(i) + y(i) ! SECOND
    end do
  end subroutine

  subroutine damp(n, m, new, step)
    integer :: n, m, j
    real(8) :: new(0:n+1,m), step
    do j = 1, m
      new(:,j) = new(:,j) / step ! DAMP
    end do
  end subroutine
end module

program vectorised
  use mpi
  use vector_loops
  implicit none
  real(8) :: a(0:6,2) = 1, b(0:6,2) = 2
  integer :: ierr, one
  call MPI_Init(ierr)
  call MPI_Comm_size(MPI_COMM_SELF, one, ierr)
  call smooth(5 * one, 2 * one, a, b, 2d0)
  call mix(one, a, b, 3d0)
  call mix(5 * one, a, b, 4d0)
  call damp(5 * one, 2 * one, a, 5d0)
  print *, a(2,1), b(2,1)
  call MPI_Finalize(ierr)
end program
