! Only rank 0 passes the guard of a collective call.
module parts
  use mpi
  implicit none
  integer :: me, ierr, width = 4
  real(8) :: age = 0
contains
  subroutine snapshot(step)
    integer :: step, copy
    if (me == 0) age = step   ! the fault: only one rank keeps this up to date
    if (age < 80) return
    call MPI_Comm_dup(MPI_COMM_WORLD, copy, ierr)
    call MPI_Comm_free(copy, ierr)
  end subroutine
  subroutine swap(edge)
    real(8) :: edge(4)
    real(8), allocatable :: got(:)
    allocate(got(width))
    call MPI_Sendrecv(edge, width, MPI_REAL8, 1-me, 0, got, width, MPI_REAL8, 1-me, 0, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierr)
    edge = got
  end subroutine
end module
program drift
  use parts
  integer :: step
  real(8) :: edge(4) = 1
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, me, ierr)
  do step = 1, 100
    call snapshot(step)
    call swap(edge)
  end do
  call MPI_Finalize(ierr)
end program
