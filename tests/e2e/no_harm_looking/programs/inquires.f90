! Rank 0 polls while it waits for a file, and rank 1 waits for rank 0.
program inquires
  use mpi
  implicit none
  integer :: ierr, rank
  logical :: arrived, ready
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  ready = rank /= 0
  if (rank == 0) call execute_command_line('(sleep 28; touch ready) &')
  do while (.not. ready)
    call MPI_Iprobe(1, 9, MPI_COMM_WORLD, arrived, MPI_STATUS_IGNORE, ierr)
    call sleep(1)
    inquire (file='ready', exist=ready)
  end do
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
  if (rank == 0) print '(a)', 'finished'
  call MPI_Finalize(ierr)
end program
