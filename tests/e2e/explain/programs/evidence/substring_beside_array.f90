! The statement indexes a string and the array beside it.
subroutine banner()
  integer :: logo(39, 11), ix, iy
  character(79) :: row
  character :: shades(5)
  logo = 1
  shades = '#'
  row = ' '
  do iy = 1, 11
    do ix = 1, 39
      row(ix*2-1:ix*2-1) = shades(logo(ix, iy) + 1)
    end do
    write(*, *) row
  end do
end subroutine

program substring
  use mpi
  call MPI_Init(ierror)
  call banner()
  call MPI_Finalize(ierror)
end program
