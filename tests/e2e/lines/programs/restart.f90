! Writes a state twice to one unformatted file, and reads it after the second time.
program main
  use mpi
  implicit none
  integer :: error, i, step
  real(8), save :: state(50), loaded(50)
  call MPI_Init(error)
  do step = 1, 3
    do i = 1, 50
      state(i) = i + 0.125d0 * step ! STATE
    end do
    open (10, file='state.bin', form='unformatted')
    write (10) state ! WRITE
    close (10)
    call MPI_Barrier(MPI_COMM_WORLD, error)
    if (step == 2) then
      open (10, file='state.bin', form='unformatted')
      read (10) loaded ! READ
      close (10)
    end if
  end do
  call MPI_Finalize(error) ! LAST
end program
