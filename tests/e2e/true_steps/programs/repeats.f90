! Each pass repeats the calls of some lines, although the loop is not unrolled.
subroutine meet()
  use mpi
  integer :: ierr
  call MPI_Barrier(MPI_COMM_WORLD, ierr)
end

program repeats
  use mpi
  integer :: ierr, k
  real(8) :: now
  call MPI_Init(ierr)
  now = 0
  do while (now < 5)
    now = now + 1
    call meet(); call meet()
    do k = 1, 2
      call MPI_Barrier(MPI_COMM_WORLD, ierr)
    end do
  end do
  call MPI_Finalize(ierr)
end
