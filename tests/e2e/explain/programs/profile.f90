! Writes a profile to a file. One cell has no mass.
program profile
  use mpi
  implicit none
  integer :: rank, i, ierror
  real(8) :: mass(4), momentum(4), speed(4)
  call MPI_Init(ierror)
  call MPI_Comm_rank(MPI_COMM_WORLD, rank, ierror)
  do i = 1, 4
    mass(i) = i - 3 * rank
    momentum(i) = 2 * mass(i)
    speed(i) = momentum(i) / mass(i)
  end do
  open(10, file='speed' // achar(48 + rank) // '.txt')
  write(10, *) 'resonance of a nanotube'
  do i = 1, 4
    write(10, *) i, speed(i)
  end do
  close(10)
  call MPI_Finalize(ierror)
end program
