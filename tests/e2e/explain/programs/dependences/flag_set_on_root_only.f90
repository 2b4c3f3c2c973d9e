! A flag is derived from a verbosity that only rank 0 keeps. It later guards a collective.
module options
  use mpi
  implicit none
  integer :: verbosity = 2
  logical :: with_summary = .false.
contains
  subroutine configure(rank)
    integer, intent(in) :: rank
    if (rank /= 0) verbosity = 0
    if (verbosity >= 2) with_summary = .true. ! BUG
  end subroutine
  subroutine agree()
    integer :: failed, ierr
    failed = 0
    call MPI_Allreduce(MPI_IN_PLACE, failed, 1, MPI_INTEGER, MPI_SUM, MPI_COMM_WORLD, ierr)
  end subroutine
end module
program main
  use mpi
  use options
  implicit none
  integer :: rank, ierr
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  call configure(rank)
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  if (with_summary) then
    call agree()
    print *, 'summary'
  end if
  call agree()
  call MPI_Finalize(ierr)
end program
