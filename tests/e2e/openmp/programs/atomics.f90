! Its digest depends on the order of atomic operations.
program atomics
  use mpi
  implicit none
  integer :: error, level, step, i, slot, used, queue(4000)
  integer(8) :: digest
  real(8) :: total, largest
  real :: bins(4)

  call MPI_Init_thread(MPI_THREAD_FUNNELED, level, error)
  digest = 0
  do step = 1, 10
    total = 0
    largest = 0
    bins = 0
    used = 0
    !$omp parallel do reduction(+: total) private(slot) num_threads(4)
    do i = 1, size(queue)
      total = total + sin(dble(i + step))
      !$omp atomic capture
      used = used + 1
      slot = used
      !$omp end atomic
      queue(slot) = i
      !$omp atomic
      bins(mod(i, 4) + 1) = bins(mod(i, 4) + 1) + 1.0 / i
    end do
    !$omp parallel do reduction(max: largest) num_threads(4)
    do i = 1, 40
      largest = max(largest, total * queue(100 * i))
    end do
    digest = ieor(ishftc(digest, 5), ieor(transfer(largest, digest), transfer(bins, digest)))
    call MPI_Barrier(MPI_COMM_WORLD, error)
  end do
  print '(a, z0)', 'digest ', digest
  call MPI_Finalize(error)
end program
