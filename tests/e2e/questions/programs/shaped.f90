! The optimiser drops the bounds of these dummy arguments.
module sweeps
contains
  subroutine eliminate(a, b, rows, columns)
    integer, intent(in) :: rows, columns
    real(8), intent(inout) :: a(rows, columns), b(rows, columns)
    integer :: i, j
    do j = 2, columns
      do i = 1, rows
        a(i, j) = a(i, j) - b(i, j) * a(i, j - 1)
        b(i, j) = -b(i, j) * b(i, j - 1)
      end do
    end do
  end subroutine
end module

program shaped
  use mpi
  use sweeps
  real(8) :: a(4, 3) = 1, b(4, 3) = 2
  call MPI_Init(ierr)
  call eliminate(a, b, 4, 3 - command_argument_count())
  print *, sum(a)
  call MPI_Finalize(ierr)
end program
