! Strings of different lengths, and conditions that join components of a polymorphic object.
program names
  use mpi
  implicit none
  type :: cell
    real(8) :: t
  end type
  type, extends(cell) :: wet
    real(8) :: water
  end type
  class(cell), allocatable :: one
  character(len=8) :: name, blank
  character(len=3) :: short
  character(len=:), allocatable :: title
  character :: letter
  integer :: i, e
  call MPI_Init(e)
  allocate(one, source=wet(1.5d0, 0.25d0))
  short = 'sea'
  blank = ''
  letter = 's'
  title = 'a, (b'
  do i = 1, 4
    name = merge('sea ', 'lake', i >= 3)
    call MPI_Barrier(MPI_COMM_SELF, e) ! BEFORE
    call MPI_Barrier(MPI_COMM_SELF, e) ! VISIT
    if (i == 3) then
      print *, name == 'sea'
      print *, name /= "sea"
      print *, short .eq. name
      print *, name(1:1) == letter
      print *, name(2:2) == 'e'
      print *, name > 'se'
      print *, name <= 'sea'
      print *, blank == ''
      print *, title == 'a, (b  '
      print *, i == 3 .and. .not. (title == 'a' .or. trim(name) /= short)
      print *, len(name)
      print *, len_trim(name) + len(title)
      print *, len(trim(blank))
    end if
  end do
  call MPI_Finalize(e)
end program
