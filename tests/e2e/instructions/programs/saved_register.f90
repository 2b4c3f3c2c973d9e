program rounds
  implicit none
  include 'mpif.h'
  integer :: rank, ierr, step, steps
  real(8) :: part = 1, total
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  steps = 4 - rank
  do step = 1, steps
    call MPI_Allreduce(part, total, 1, MPI_REAL8, MPI_SUM, MPI_COMM_WORLD, ierr)
  end do
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  call MPI_Finalize(ierr)
end program
