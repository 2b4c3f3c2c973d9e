! One statement loops, and then calls a function. Usage: total COUNT
module doubling
contains
  real(8) function twice(x)
    real(8), intent(in) :: x
    twice = 2 * x ! CALLED
  end function
end module

program total
  use mpi
  use doubling
  implicit none
  integer :: ierr, n
  character(20) :: word
  real(8), allocatable :: u(:)
  real(8) :: s
  call mpi_init(ierr)
  call get_command_argument(1, word)
  read (word, *) n
  allocate (u(n))
  call random_number(u)
  s = twice(sum(u)) ! LOOPS
  print *, s > 0
  call mpi_finalize(ierr)
end program
