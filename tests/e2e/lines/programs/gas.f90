! The optimised loop has no location for its subscripts.
module gas
contains
  subroutine update(low, n, m, mass, heat, speed)
    integer :: low, n, m, i, k
    real(8) :: mass(low-2:n+2, m), heat(low-2:n+2, m), speed(low-2:n+2, m)
    real(8) :: inverse

    do k = 1, m
      do i = low, n
        inverse = 1 / mass(i, k) ! INVERSE
        heat(i, k) = 3 * inverse + mass(i, k) ! HEAT
        speed(i, k) = sqrt(heat(i, k)) * inverse ! SPEED
      end do
    end do
  end subroutine
end module
program main
  use mpi
  use gas
  real(8) :: mass(16), heat(16), speed(16)
  call MPI_Init(ierror)
  mass = [(2d0 * (i - 2), i = 1, 16)]
  call update(1, 4, 2, mass, heat, speed)
  call MPI_Finalize(ierror)
  print *, speed(3)
end program
