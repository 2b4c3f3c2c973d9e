! Each DEALLOCATE tests its argument, and the call that reports the error is followed by unrelated code.
program freed
  use mpi
  implicit none
  real(8), allocatable :: a(:), b(:)
  integer :: error, rank
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  allocate(a(8), b(8))
  call fill(a)
  call fill(b)
  if (rank == 3) then
    print *, 'rank three', a(1), b(1)
  end if
  deallocate(a, b)
  call MPI_Finalize(error)
end program
subroutine fill(x)
  real(8) :: x(8)
  call random_number(x)
end subroutine
