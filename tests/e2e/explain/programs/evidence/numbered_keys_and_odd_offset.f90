! Reads numbered keys, and writes one double in a record.
program numbered_keys
  use mpi
  character(len=16) :: key, sign
  real(8) :: x, length, weight, height, ranges(2), area
  call MPI_Init(ierr)
  call MPI_Comm_rank(MPI_COMM_WORLD, me, ierr)
  open(10, file='deck.in', action='read')
  do i = 1, 5
    read(10, *) key, sign, x
    if (key == 'length') length = x
    if (key == 'weight') weight = x
    if (key == 'height') height = x
    if (key(1:5) == 'range') ranges(ichar(key(6:6)) - ichar('0')) = x
  end do
  area = length * weight * height * ranges(1) / ranges(2)
  if (me == 0) then
    open(11, file='dump.bin', form='unformatted')
    write(11) area
    close(11)
  end if
  call MPI_Finalize(ierr)
end program
