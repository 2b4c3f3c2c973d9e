! The end of the loop has no code.
program loop
  use mpi
  integer :: e, step
  call MPI_Init(e)
  do step = 1, 5
    call MPI_Barrier(MPI_COMM_WORLD, e)
  end do
  call MPI_Finalize(e)
end program
