module parallel
  use mpi
  implicit none
  integer :: my_rank, rank_count, ierr
contains
  subroutine start_parallel()
    integer :: provided
    call MPI_Init_thread(MPI_THREAD_FUNNELED, provided, ierr)
    call MPI_Comm_rank(MPI_COMM_WORLD, my_rank, ierr)
    call MPI_Comm_size(MPI_COMM_WORLD, rank_count, ierr)
  end subroutine

  subroutine fatal(message)
    character(*), intent(in) :: message
    write (0, '(2a)') 'ERROR: ', message
    call MPI_Abort(MPI_COMM_WORLD, 3, ierr)
  end subroutine

  subroutine new_field(field, last)
    real(8), allocatable, intent(out) :: field(:)
    integer, intent(in) :: last
    allocate (field(0:last), source=0d0, stat=ierr)
    if (ierr /= 0) call fatal('out of memory')
  end subroutine

  subroutine broadcast(values, root)
    real(8), contiguous, intent(inout) :: values(:)
    integer, intent(in) :: root
    call MPI_Bcast(values, size(values), MPI_DOUBLE_PRECISION, root, MPI_COMM_WORLD, ierr)
  end subroutine

  real(8) function global_sum(part)
    real(8), intent(in) :: part
    call MPI_Allreduce(part, global_sum, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD, ierr)
  end function

  subroutine shift(sent, to, received, from)
    real(8) :: sent, received
    integer, intent(in) :: to, from
    call MPI_Sendrecv(sent, 1, MPI_DOUBLE_PRECISION, to, 0, received, 1, MPI_DOUBLE_PRECISION, from, 0, &
                      MPI_COMM_WORLD, MPI_STATUS_IGNORE, ierr)
  end subroutine

  subroutine exchange_ghosts(field)
    real(8), intent(inout) :: field(0:)
    integer :: left, right, cells
    cells = size(field) - 2
    left = merge(my_rank - 1, MPI_PROC_NULL, my_rank > 0)
    right = merge(my_rank + 1, MPI_PROC_NULL, my_rank + 1 < rank_count)
    call shift(field(1), left, field(cells + 1), right)
    call shift(field(cells), right, field(0), left)
  end subroutine
end module
