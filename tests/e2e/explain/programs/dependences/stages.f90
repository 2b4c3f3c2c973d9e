! The first stage gives an unset array the weight 0. The program reports a failure, and never returns.
program stages
  use mpi
  implicit none
  real(8), allocatable :: old(:)
  real(8) :: u(8), weight(2) = [0d0, 0.25d0], largest
  integer :: rank, error, stage, step
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  allocate(old(10000000))
  u = 2
  do step = 1, 3
    do stage = 1, 2
      u = u + weight(stage) * old(1001:1008)
      old(1001:1008) = u
    end do
    call MPI_Allreduce(u(3), largest, 1, MPI_REAL8, MPI_MAX, MPI_COMM_WORLD, error)
    if (largest > 1) then ! TEST
      if (rank == 0) print *, 'ERROR: the field is too large'
      exit
    end if
  end do
  call MPI_Finalize(error)
  call exit(0)
end program
