! A correct program that names a file after the clock, and gathers timers.
program timers
  use mpi
  implicit none
  integer :: rank, ierr, tick, step, i, n
  character(32) :: name
  real :: t0, t1
  real(8) :: x, total, spent, everyone(2)
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  if (rank == 0) then
    call system_clock(tick)
    write(name, '(a,i5.5)') 'scratch.', mod(tick, 100000)
    open(10, file=name); write(10, *) 200000; write(10, *) name; close(10)
    open(10, file=name); read(10, *) n; close(10)
  end if
  call MPI_Bcast(n, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, ierr)
  x = rank
  call cpu_time(t0)
  do step = 1, 10
    do i = 1, n
      x = x + sin(real(i, 8))
    end do
    call MPI_Allreduce(x, total, 1, MPI_REAL8, MPI_SUM, MPI_COMM_WORLD, ierr)
  end do
  call cpu_time(t1)
  spent = t1 - t0
  call MPI_Allgather(spent, 1, MPI_REAL8, everyone, 1, MPI_REAL8, MPI_COMM_WORLD, ierr)
  if (rank == 0) print *, 'total', total
  if (rank == 0) print *, 'seconds', maxval(everyone)
  call MPI_Finalize(ierr)
end program
