! chance WHERE: in step 5, stores a number that no replay repeats. WHERE is global, heap, stack or nowhere.
module fields
    use iso_c_binding
    implicit none
    type chunk_type
        integer :: cells
        real(8), allocatable :: density(:, :)
    end type
    type(chunk_type) :: chunk
    real(8) :: energy = 0
    interface
        integer(c_long) function chance() bind(c)
            import
        end function
    end interface
contains
    subroutine solve(where, result)
        use mpi
        character(*), intent(in) :: where
        real(8), intent(out) :: result
        real(8) :: local, unset(20), inbox(50), outbox(50)
        character(40) :: label
        integer :: step, error, rank, requests(2), statuses(MPI_STATUS_SIZE, 2)
        local = 1
        call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
        do step = 0, 9
            if (step == 5 .and. where == 'global') energy = energy + chance()
            if (step == 5 .and. where == 'heap') chunk%density(4, 7) = chance()
            if (step == 5 .and. where == 'stack') local = local + chance()
            outbox = step
            write (label, '(a, i3)') 'step', step
            call MPI_Irecv(inbox, 50, MPI_DOUBLE_PRECISION, 1 - rank, 0, MPI_COMM_WORLD, requests(1), error)
            call MPI_Isend(outbox, 50, MPI_DOUBLE_PRECISION, 1 - rank, 0, MPI_COMM_WORLD, requests(2), error)
            call MPI_Barrier(MPI_COMM_WORLD, error)
            call MPI_Waitall(2, requests, statuses, error)
            unset(step + 1) = inbox(3)
            print *, label, sum(unset(1:step + 1))
        end do
        call MPI_Barrier(MPI_COMM_WORLD, error) ! LAST
        result = local
    end subroutine
end module

program main
    use mpi
    use fields
    implicit none
    character(16) :: where
    real(8) :: result
    integer :: error, unset(400)
    call MPI_Init(error)
    call MPI_Comm_rank(MPI_COMM_WORLD, unset(1), error)
    call get_command_argument(1, where)
    allocate (chunk%density(-1:10, 0:12))
    chunk%density = 1
    call solve(trim(where), result)
    if (result < 0) print *, 'unlikely'
    open (10, status='scratch') ! the stack keeps a pointer to the unit, which has the file's inode number
    write (10, *) 'done'
    call MPI_Finalize(error)
end program
