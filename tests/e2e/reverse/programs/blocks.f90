! An allocatable array that gets the memory of another one, and is set only in part.
program blocks
  use mpi
  implicit none
  real(8), allocatable, save :: old(:), profile(:), never(:)
  integer :: ierr
  call MPI_Init(ierr)
  allocate(old(40))
  call random_number(old)
  deallocate(old)
  allocate(profile(40)) ! ALLOCATE
  profile(1:20) = 1
  call MPI_Bcast(profile, 20, MPI_REAL8, 0, MPI_COMM_WORLD, ierr)
  if (command_argument_count() > 0) allocate(never(1))
  call MPI_Finalize(ierr) ! LAST
  print *, profile(1), allocated(never)
end program
