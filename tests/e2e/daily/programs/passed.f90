program passed
  use mpi
  implicit none
  integer :: e, i, total = 0, table(2, 3) = reshape([1, 2, 3, 4, 5, 6], [2, 3])
  call MPI_Init(e)
  do i = 1, 3
    call add(table(1, i), table(:, i), table(:, i))
  end do
  call MPI_Finalize(e)
contains
  subroutine add(one, shaped, sized)
    integer :: one, shaped(:), sized(2)
    total = total + one + shaped(2) - sized(2)
  end subroutine
end program
