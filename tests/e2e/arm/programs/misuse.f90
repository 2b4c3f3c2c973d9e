! Receives integers as reals, in a call with more arguments than there are registers for them.
program misuse
  use mpi
  implicit none
  integer :: ierr, rank, sent, received, status(MPI_STATUS_SIZE)
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  sent = rank
  call MPI_Sendrecv(sent, 1, MPI_INTEGER, 1 - rank, 0, received, 1, MPI_REAL, 1 - rank, 0, MPI_COMM_WORLD, status, ierr) ! MIXED
  call MPI_Finalize(ierr)
end program misuse
