! The argument h is optimised out in the endless loop, and its type has pointer arrays.
module handles
  implicit none
  type handle
    integer :: unit
    character(len=1), pointer :: bytes(:)
    character(len=32), pointer :: names(:)
  end type
contains
  subroutine announce(i)
    integer :: i
    print *, i
  end subroutine
  subroutine walk(h)
    type(handle) :: h
    integer, volatile :: i
    i = h%unit
    call announce(i)
    do while (i < 10)
      if (i == 8) cycle
      i = i + 1
    end do
  end subroutine
end module
program main
  use mpi
  use handles
  implicit none
  integer :: ierr
  type(handle), pointer, volatile :: h
  call MPI_Init(ierr)
  allocate(h)
  h%unit = 7
  nullify(h%bytes, h%names)
  call walk(h)
  call MPI_Finalize(ierr)
end program
