! The lines of the function are those of sums.c.
real(8) function weigh(rank, step); integer :: rank, step, i, j; real(8) :: total
  total = 0
  do i = 1, 3
    do j = 1, i
      total = total + step * j
    end do
    if (i == 2) then
      total = total + 0.5d0
    end if
  end do
  if (rank == 1) then
    total = -total
  end if
  weigh = total
end function

program sums
  use mpi
  implicit none
  integer :: rank, step, e
  real(8) :: part
  real(8), external :: weigh

  call MPI_Init(e)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, e)

  do step = 1, 4
    call MPI_Barrier(MPI_COMM_WORLD, e)
    part = weigh(rank, step)
    call MPI_Barrier(MPI_COMM_WORLD, e)
  end do
  call MPI_Finalize(e)
end program
