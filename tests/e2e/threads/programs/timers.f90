! Timers and output inside a dynamically scheduled loop. Each step leaves a hash of them.
program timers
  use mpi
  use omp_lib
  implicit none
  integer(8), volatile :: history(0:11) = 0
  integer(8) :: hash, count
  integer :: error, level, step, i, k
  real :: seconds, u(16)
  character(24) :: text
  call MPI_Init_thread(MPI_THREAD_FUNNELED, level, error)
  hash = 0
  u = 1
  do step = 0, 11
    !$omp parallel do schedule(dynamic) private(seconds, count, k, text) num_threads(3)
    do i = 1, 16
      call cpu_time(seconds)
      call system_clock(count)
      do k = 1, 5000
        u(i) = sin(u(i)) + 1
      end do
      write (text, '(i0)') mod(count, 1000_8) + int(seconds * 1e6, 8) + omp_get_thread_num()
      read (text, *) count
      !$omp critical (mixing)
      hash = mod(hash * 31 + count, 1000000007_8)
      !$omp end critical (mixing)
    end do
    history(step) = hash
    call MPI_Allreduce(MPI_IN_PLACE, hash, 1, MPI_INTEGER8, MPI_BXOR, MPI_COMM_WORLD, error)
  end do
  print '(a, i0)', 'hash ', hash ! LATE
  call MPI_Finalize(error)
end program
