! A field is all NaN, and the program prints its MAXVAL. For that case GNU Fortran loads a constant NaN.
program main
  use mpi
  implicit none
  integer :: rank, ierr, i
  real(8) :: part(40), field(40)
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierr)
  do i = 1, 40
    part(i) = sqrt(0.5d0 - rank * i) ! BUG
  end do
  call MPI_Allreduce(part, field, 40, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, ierr)
  if (rank == 0) print *, 'largest', maxval(field)
  call MPI_Finalize(ierr)
end program
