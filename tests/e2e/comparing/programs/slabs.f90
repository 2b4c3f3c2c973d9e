! A field whose planes are shared among the ranks. With an argument, rank 1 counts its planes from the wrong one.
module slab
  implicit none
  real(8), allocatable :: u(:,:,:)
  complex(8), allocatable :: z(:)
  integer :: nz
end module

program slabs
  use mpi
  use slab
  implicit none
  integer :: rank, ranks, error, i, j, k, first, step
  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks, error)
  nz = 6 / ranks
  first = rank * nz
  allocate(u(0:5, -1:2, 0:nz + 1), z(nz))
  u = -rank
  do step = 1, 3
    if (step == 2 .and. rank == 1 .and. command_argument_count() > 0) first = first + 10
    do k = 1, nz
      do j = -1, 2
        do i = 1, 4
          u(i, j, k) = 1000 * step + 100 * (first + k) + 10 * (j + 1) + i ! FILL
        end do
      end do
      z(k) = cmplx(rank * nz + k, 10 * (first + k), 8)
    end do
    call MPI_Barrier(MPI_COMM_WORLD, error) ! STEPPED
  end do
  call MPI_Finalize(error)
end program
