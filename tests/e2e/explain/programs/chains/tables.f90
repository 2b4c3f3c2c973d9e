! Writes a table.
program tables
  use mpi
  implicit none
  integer :: step, error
  call MPI_Init(error)
  open(10, file='table.txt')
  do step = 1, 5
    write(10, '(a, i3, f8.2)') 'step', step, 1.5 * step ! ROW
    call MPI_Barrier(MPI_COMM_WORLD, error)
  end do
  close(10)
  call MPI_Finalize(error)
end program
