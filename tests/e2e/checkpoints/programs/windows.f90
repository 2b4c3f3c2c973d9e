! Two ranks read each other's part of a shared window, and the attributes of MPI's objects.
program windows
  use mpi
  use iso_c_binding
  implicit none
  integer(MPI_ADDRESS_KIND) :: bytes, base, length, tag_limit
  integer, pointer, volatile :: cells(:)
  integer :: window, rank, unit, step, total, error
  logical :: found

  call MPI_Init(error)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)
  bytes = 400
  call MPI_Win_allocate_shared(bytes, 4, MPI_INFO_NULL, MPI_COMM_WORLD, base, window, error)
  call MPI_Win_shared_query(window, 0, bytes, unit, base, error)
  call c_f_pointer(transfer(base, c_null_ptr), cells, [200])
  call MPI_Win_get_attr(window, MPI_WIN_SIZE, length, found, error)
  call MPI_Comm_get_attr(MPI_COMM_WORLD, MPI_TAG_UB, tag_limit, found, error)
  total = 0
  do step = 1, 5
    cells(1 + 100*rank) = step + rank
    call MPI_Win_fence(0, window, error)
    total = total + cells(101 - 100*rank)
    call MPI_Win_fence(0, window, error)
  end do
  print '(a, 4(1x, i0))', "rank", rank, total, length, tag_limit
  call MPI_Win_free(window, error)
  call MPI_Finalize(error)
end program windows
