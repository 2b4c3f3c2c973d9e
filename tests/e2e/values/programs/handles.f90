! Predefined handles of MPI as integers and as types of mpi_f08, and a division that overflows.
subroutine with_integers()
  use mpi
  implicit none
  integer :: kind_of_x, operation, three, e, i, peers(3)
  real :: x
  kind_of_x = MPI_REAL
  operation = MPI_SUM
  three = MPI_SUM
  peers = [0, MPI_PROC_NULL, MPI_ANY_SOURCE]
  x = 1
  do i = 1, 3
    call MPI_Allreduce(MPI_IN_PLACE, x, 1, kind_of_x, operation, MPI_COMM_WORLD, e) ! INTEGERS
  end do
  print *, kind_of_x, operation, three, peers(2)
end subroutine

program handles
  use mpi_f08
  implicit none
  type :: plan
    type(MPI_Comm) :: comm
    type(MPI_Op) :: ops(2)
  end type
  type(plan) :: p
  type(MPI_Datatype) :: number, pair
  type(MPI_Request) :: request
  type(MPI_Op) :: op
  integer(8) :: least, minus
  integer :: i, n
  call MPI_Init()
  p = plan(MPI_COMM_WORLD, [MPI_MIN, MPI_MAX])
  number = MPI_INTEGER
  least = -huge(least)
  least = least - 1
  minus = -1
  n = 1
  call MPI_Type_contiguous(2, number, pair)
  call MPI_Ibarrier(p%comm, request)
  call MPI_Wait(request, MPI_STATUS_IGNORE)
  do i = 1, 2
    op = p%ops(i)
    call MPI_Allreduce(MPI_IN_PLACE, n, 1, number, op, p%comm) ! TYPES
  end do
  call with_integers()
  call MPI_Type_free(pair)
  call MPI_Finalize()
end program
