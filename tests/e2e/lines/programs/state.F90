! At -O2, the parts of a cell get wide stores, which all have the line of the first part.
#define MAGNETIC
module state
contains
  subroutine initialise(u, rho)
    real(8) :: u(6, 4), rho, vx, vy
    integer :: i

    do i = 1, 4
      vx = sin(0.1d0 * i)
      vy = cos(0.3d0 * i)
      u(1, i) = rho ! PART1
      u(2, i) = rho * vx ! PART2
      u(3, i) = rho * vy ! PART3
      u(4, i) = 0 ! PART4
#ifdef MAGNETIC
      u(5, i) = vx ! PART5
      u(6, i) = vy ! PART6
#endif
    end do
  end subroutine
end module
program main
  use mpi
  use state
  real(8), save :: u(6, 4)
  call MPI_Init(ierror)
  call initialise(u, 2d0 + ierror)
  call MPI_Finalize(ierror) ! LAST
  print *, u
end program
