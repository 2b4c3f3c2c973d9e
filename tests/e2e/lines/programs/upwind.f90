! At -O2, `share` has no instruction of its own, and both assignments to `wind` become one selection.
module upwind
contains
  subroutine advect(low, n, m, mass, heat, flux)
    integer :: low, n, m, i, k
    real(8) :: mass(low-2:n+2, m), heat(low-2:n+2, m), flux(low-2:n+2, m)
    real(8) :: share, slope, wind

    do k = 1, m
      do i = low, n ! HEAD
        heat(i, k) = 0.5d0 * mass(i, k) * mass(i + 1, k) ! HEAT
        share = 0.5d0 * mass(i, k) ! SHARE
        slope = mass(i + 1, k) - mass(i, k)
        wind = 1 ! WIND
        if (slope <= 0) wind = -1 ! AGAINST
        flux(i, k) = wind * share / heat(i, k)
      end do
    end do
  end subroutine
end module
program main
  use mpi
  use upwind
  real(8) :: mass(16), heat(16), flux(16)
  call MPI_Init(ierror)
  mass = [(2d0 + mod(7 * i, 5), i = 1, 16)]
  call advect(1, 4, 2, mass, heat, flux)
  call MPI_Finalize(ierror)
  print *, flux(3)
end program
