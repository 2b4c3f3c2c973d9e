! Two ranks. It is built with -O3. A comment marks each line that a finding must name.
program fortran_causes
  use mpi_f08
  implicit none
  type particle
    real(8) :: mass
    integer(8) :: id
  end type
  type(particle), allocatable, save :: cloud(:)
  type(MPI_Datatype) :: pair
  type(MPI_Request) :: requests(2)
  type(MPI_Comm), save :: row
  integer, save :: row_comm, comm_size
  integer :: rank, i, key, got
  character, save :: pools(4096, 2)
  call MPI_Init()
  call MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank)
  call MPI_Comm_split(MPI_COMM_WORLD, rank, 0, row)
  call MPI_Comm_set_name(row, 'row')
  row_comm = row%mpi_val
  comm_size = row_comm
  call MPI_Barrier(row) ! named
  call MPI_Comm_free(row)

  call MPI_Buffer_attach(pools(:, 1), 4096) ! attach
  call MPI_Buffer_attach(pools(:, 2), 4096) ! again

  allocate(cloud(2))
  cloud = particle(1, 2)
  call MPI_Type_create_struct(2, [1, 1], [0_MPI_ADDRESS_KIND, 8_MPI_ADDRESS_KIND], [MPI_REAL8, MPI_REAL8], pair)
  call MPI_Type_commit(pair)
  call MPI_Bcast(cloud, 2, pair, 0, MPI_COMM_WORLD) ! heap
  call MPI_Type_free(pair)

  call MPI_Isend(rank, 1, MPI_INTEGER, 1 - rank, 1, MPI_COMM_WORLD, requests(2)) ! first
  call MPI_Irecv(got, 1, MPI_INTEGER, 1 - rank, 1, MPI_COMM_WORLD, requests(2)) ! second
  call MPI_Wait(requests(2), MPI_STATUS_IGNORE)

  do i = 1, 20 + command_argument_count()
    call MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, MPI_COMM_NULL_DELETE_FN, key, 0_MPI_ADDRESS_KIND) ! key
    if (i > 12) call MPI_Comm_free_keyval(key)
  end do
  call MPI_Finalize()
  print *, row_comm - comm_size
end program
