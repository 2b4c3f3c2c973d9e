! A halo element and a window element are read too early, for check --deep with 2 ranks.
program early_accesses
    use mpi
    implicit none
    double precision, allocatable, asynchronous :: u(:)
    integer, volatile :: exposed(4)
    integer :: rank, request, window, error
    integer(kind=MPI_ADDRESS_KIND), parameter :: bytes = 16, second = 1

    call MPI_Init(error)
    call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
    allocate(u(0:100))
    u = rank
    call MPI_Irecv(u(0), 1, MPI_DOUBLE_PRECISION, 1 - rank, 0, MPI_COMM_WORLD, request, error)
    u(1) = u(0) + u(2) ! @read_halo
    call MPI_Send(u(100), 1, MPI_DOUBLE_PRECISION, 1 - rank, 0, MPI_COMM_WORLD, error)
    call MPI_Wait(request, MPI_STATUS_IGNORE, error)

    exposed = 0
    call MPI_Win_create(exposed, bytes, 4, MPI_INFO_NULL, MPI_COMM_WORLD, window, error)
    call MPI_Win_fence(0, window, error)
    if (rank == 0) call MPI_Put(rank, 1, MPI_INTEGER, 1, second, 1, MPI_INTEGER, window, error)
    exposed(1) = exposed(2) ! @read_exposed
    call MPI_Win_fence(0, window, error)
    call MPI_Win_free(window, error)
    print *, u(1), exposed(1)
    call MPI_Finalize(error)
end program
