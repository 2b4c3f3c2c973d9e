! With an argument, rank 1 uses a wrong first subscript that stays inside the array.
program grid
  use mpi
  implicit none
  real(8), allocatable :: u(:, :)
  real(8) :: total, sums(2)
  integer :: rank, ring, step, i, last, request, ierror
  call MPI_Init(ierror)
  call MPI_Comm_dup(MPI_COMM_WORLD, ring, ierror)
  call MPI_Comm_rank(ring, rank, ierror)
  allocate (u(4, 3), source=1d0)
  do step = 1, 5
    last = 4 + merge(command_argument_count(), 0, rank == 1 .and. step == 3)
    do i = 1, last
      u(i, 2) = u(i, 2) + step ! UPDATE
    end do
    total = sum(u)
    call MPI_Allgatherv(total, 1, MPI_REAL8, sums, [1, 1], [0, 1], MPI_REAL8, ring, ierror)
    call MPI_Ibarrier(ring, request, ierror)
    call MPI_Wait(request, MPI_STATUS_IGNORE, ierror)
  end do
  print *, sums
  call MPI_Comm_free(ring, ierror)
  call MPI_Finalize(ierror)
end program
