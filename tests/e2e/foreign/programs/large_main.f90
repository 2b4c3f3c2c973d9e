! The tests pad this program to the size at which its index is cached.
module grid
    integer :: steps = 7
contains
    subroutine advance()
        steps = steps + 1 ! ADVANCE
    end subroutine
end module

program large ! FIRST
    use mpi
    use grid
    integer :: error
    call MPI_Init(error)
    call MPI_Barrier(MPI_COMM_WORLD, error)
    call advance()
    call MPI_Finalize(error)
end program
