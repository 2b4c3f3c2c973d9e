! Reads an input that it opens without ACTION=, so for writing too, and a scratch file that it rewrites.
! gfortran's runtime handles SIGSYS.
program units
  use mpi
  implicit none
  integer :: error, step, kept, total
  integer, save, volatile :: setting, digest = 0

  call mpi_init(error)
  open (10, file='in.txt')
  read (10, *) setting ! READ
  close (10)
  open (11, status='scratch', form='unformatted')
  do step = 1, 5
    rewind (11)
    write (11) step*setting
    rewind (11)
    read (11) kept
    call mpi_allreduce(kept, total, 1, mpi_integer, mpi_sum, mpi_comm_world, error)
    digest = digest + total ! ADD
    print '(a, i0)', 'digest ', digest ! PRINT
  end do
  call mpi_barrier(mpi_comm_world, error)
  setting = setting + 0 ! LATE
  call mpi_finalize(error)
end program units
