! Overruns that leave no heap block. With an argument, it runs only correct code that resembles them.
module grid
  implicit none
  type species
    real(8) :: mass(200)
    real(8) :: charge
  end type
  real(8) :: lower(100)
  real(8) :: flux(0:9, 20) ! flux
  real(8) :: upper(100)
  integer, volatile :: beyond, none = 0
  real(8), volatile :: sink
contains
  subroutine sweep()
    integer :: i, j
    do j = 1, 20 + beyond
      do i = 0, 9 + none
        flux(i, j) = i + j ! sweep
      end do
    end do
  end subroutine

  subroutine weigh(ion)
    type(species) :: ion
    integer :: i
    do i = 1, 200 + beyond
      ion%mass(i) = i ! weigh
    end do
  end subroutine
end module

subroutine total(values, n)
  use grid
  integer :: n, i
  real(8) :: values(*)
  do i = 1, n
    sink = values(i) ! total
  end do
end subroutine

subroutine rates()
  use grid
  real(8) :: rate(200), limit(200) ! rate
  common /chemistry/ rate, limit
  integer :: i
  call total(rate, 400 + none)
  do i = 1, 200 + beyond
    rate(i) = i ! rates
  end do
end subroutine

program arrays
  use grid
  use mpi
  implicit none
  type(species), allocatable :: ion
  integer :: error
  call MPI_Init(error)
  beyond = 1 - command_argument_count()
  allocate(ion)
  call total(flux(0, 2), 190 + none)
  call weigh(ion)
  call total(ion%mass, 200 + none)
  call rates()
  call local()
  call sweep()
  call MPI_Finalize(error)
contains
  subroutine local()
    real(8) :: work(250) ! work
    work = sink
    call total(work, 250 + beyond)
  end subroutine
end program
