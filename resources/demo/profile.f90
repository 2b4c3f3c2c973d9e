! A profile is allocated along one direction and filled along a longer one. glibc aborts later.
program overrun
  use mpi
  implicit none
  integer :: ierr, n(2), i
  real(8), allocatable :: profile(:), other(:)
  real(8) :: total
  character(len=8) :: text
  call MPI_Init(ierr)
  text = '300 340'
  read(text, *) n
  total = 0
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  allocate(other(5000))
  allocate(profile(n(1))) ! allocate
  other = 1
  do i = 1, n(2)
    profile(i) = 0.37d0 * i ! store
  end do
  total = sum(profile) + sum(other)
  call MPI_Allreduce(MPI_IN_PLACE, total, 1, MPI_REAL8, MPI_SUM, MPI_COMM_WORLD, ierr)
  deallocate(profile) ! deallocate
  print *, total
  call MPI_Finalize(ierr)
end program
