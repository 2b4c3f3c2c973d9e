subroutine work() bind(c)
    use mpi
    implicit none
    integer :: error
    call MPI_Init(error)
    call MPI_Barrier(MPI_COMM_WORLD, error) ! BARRIER
    print '(a, i0)', 'result: fortran ', error
    call MPI_Finalize(error)
end subroutine
