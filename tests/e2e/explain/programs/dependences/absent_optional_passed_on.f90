! An absent optional argument is passed on to a dummy that is not optional. A harmless unset value is logged before.
module searching
  implicit none
  type settings
    real(8) :: rate, width
  end type
contains
  subroutine judge(a, b, c, d, e, f, ceiling, fits)
    real(8), intent(in) :: a, b, c, d, e, f, ceiling
    logical, intent(out) :: fits
    if (a > 100) print *, 'large'
    fits = a + b + c + d + e + f <= ceiling
  end subroutine
  subroutine log_settings(s)
    type(settings), intent(in) :: s
    print *, 'settings', s%rate, s%width
  end subroutine
  subroutine search(x, ceiling)
    real(8), intent(in) :: x
    real(8), intent(in), optional :: ceiling
    type(settings), allocatable :: s
    logical :: fits
    allocate(s)
    s%width = 2
    call log_settings(s)
    call judge(x, x, x, x, x, s%width, ceiling, fits) ! BUG
    print *, fits
  end subroutine
end module
program main
  use mpi
  use searching
  implicit none
  integer :: rank, ierr
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  call search(rank + 1d0)
  call MPI_Finalize(ierr)
end program
