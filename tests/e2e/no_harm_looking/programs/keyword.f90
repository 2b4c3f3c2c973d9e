! gdb reads size(a, dim=1) as an assignment to the program's variable dim.
program keyword
  use mpi
  implicit none
  integer :: ierr, dim, kind, turn, a(4, 2:6)
  call MPI_Init(ierr)
  dim = 3
  kind = 7
  a = 1
  do turn = 1, 3
    a(1, 2) = turn  ! LOOP
  end do
  call MPI_Barrier(MPI_COMM_WORLD, ierr)  ! BARRIER
  print '(a, i0, 1x, i0)', 'corners ', 2**dim, kind
  call MPI_Finalize(ierr)
end program
