! Changes files through Fortran units: rewrite, append, direct access from all ranks, scratch, create and delete.
program units
  use mpi
  implicit none
  integer :: rank, ierr, step, state
  character :: letter
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  open(10, file='shared.bin', access='direct', recl=1, status='old')
  if (rank == 0) then
    open(11, file='stale', status='old')
    close(11, status='delete')
    open(12, file='log', position='append')
    open(13, file='fresh', status='new')
    open(14, status='scratch')
  end if
  do step = 0, 5
    read(10, rec=rank + 1) letter
    write(10, rec=rank + 1) achar(iachar(letter) + 1)
    flush(10)
    if (rank == 0) then
      open(11, file='restart.dat')
      read(11, *) state
      rewind(11)
      write(11, *) state + 1
      close(11)
      write(12, *) state
      flush(12)
      write(13, *) letter
      write(14, *) state
    end if
    call MPI_Barrier(MPI_COMM_WORLD, ierr)
    call MPI_Barrier(MPI_COMM_WORLD, ierr) ! STOP
  end do
  call MPI_Finalize(ierr)
end program
