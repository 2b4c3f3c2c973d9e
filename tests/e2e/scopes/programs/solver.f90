! `step` is also a function of libc, and comes through a second module. Two modules have an `n`.
module timers
  integer, private :: n = 7, twice = 2
contains
  subroutine tick()
    n = n + twice
  end subroutine
end module

module solver
  use helpers
  use timers
contains
  subroutine advance()
    call tick()
    u(0,2) = -10 * step
    print *, step, dt, n ! ADVANCE
  end subroutine
end module

program main
  use mpi
  use solver
  call MPI_Init(ierr)
  allocate(u(0:2,2), source=1d0)
  do step = 1, 3
    call advance()
  end do
  call MPI_Finalize(ierr)
end program
