! Polymorphic objects, strings of deferred length, and arrays of assumed rank.
module cells
  implicit none
  type :: cell
    real(8) :: t
  end type
  type, extends(cell) :: wet
    real(8) :: water
    character(len=:), allocatable :: name
  end type
  type :: pond
    class(cell), allocatable :: held
    character(len=:), allocatable :: label, unset
  end type
  class(cell), allocatable :: one, many(:), none
  class(*), allocatable :: anything, word, reals(:)
  type(pond) :: place
  character(len=:), allocatable :: title
contains
  subroutine visit(given, text)
    use mpi
    class(cell), intent(in) :: given
    character(len=:), allocatable, intent(inout) :: text
    character(len=:), allocatable :: own
    integer :: e
    own = text // '!'
    call MPI_Barrier(MPI_COMM_SELF, e) ! BEFORE
    call MPI_Barrier(MPI_COMM_SELF, e) ! VISIT
    print *, given%t, text, own
  end subroutine
  subroutine report(a)
    use mpi
    real(8), intent(in) :: a(..)
    integer :: e
    call MPI_Barrier(MPI_COMM_SELF, e) ! ASSUMED
    select rank (a)
    rank (1)
      call MPI_Barrier(MPI_COMM_SELF, e) ! ROW
      print *, sum(a)
    rank (2)
      call MPI_Barrier(MPI_COMM_SELF, e) ! SHEET
      print *, sum(a)
    end select
  end subroutine
end module
program objects
  use mpi
  use cells
  implicit none
  real(8) :: u(0:1, 3)
  integer :: e
  call MPI_Init(e)
  allocate(one, source=wet(1.5d0, 0.25d0, 'lake'))
  allocate(many(2), source=wet(2.5d0, 0.5d0, 'sea'))
  allocate(anything, source=42)
  allocate(word, source='hello')
  allocate(reals, source=[0.5d0, 1.5d0])
  allocate(place%held, source=one)
  place%label = 'north'
  title = 'tide'
  call visit(one, title)
  u = reshape([2, 3, 4, 5, 6, 7], [2, 3])
  call report(u)
  call report(u(1, :))
  call MPI_Finalize(e)
end program
