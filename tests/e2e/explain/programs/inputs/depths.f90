! Reads a text file, and then a record of the binary file that it names.
program depths
  use mpi
  implicit none
  character(40) :: path
  real(4) :: stored(16)
  real(8) :: scale, deepest
  integer :: rank, ierror, unit, record, tiles

  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  if (rank == 0) then
    open (newunit=unit, file='depths.in', status='old', action='read')
    read (unit, *) path
    read (unit, *) scale
    read (unit, *) record
    read (unit, *) tiles
    close (unit)
    open (newunit=unit, file=path, access='stream', convert='big_endian', status='old', action='read')
    read (unit, pos=1 + 64 * (record - 1)) stored
    close (unit)
    deepest = scale * stored(13)
  end if
  call MPI_Bcast(deepest, 1, MPI_DOUBLE_PRECISION, 0, MPI_COMM_WORLD, ierror)
  call MPI_Bcast(tiles, 1, MPI_INTEGER, 0, MPI_COMM_WORLD, ierror)
  if (rank == 1) then
    open (newunit=unit, file='depths.out')
    write (unit, *) deepest
    close (unit)
    print '(a,es10.3,i4)', 'deepest = ', deepest, 64 / tiles
  end if
  call MPI_Finalize(ierror)
end program
