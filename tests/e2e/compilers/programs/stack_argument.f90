! The address of the seventh argument is passed on the stack.
subroutine add(a, b, c, d, e, f, g)
  integer :: a, b, c, d, e, f, g
  a = b + c + d + e + f + g ! SUM
end subroutine

program arguments
  integer :: ierr, total
  call MPI_Init(ierr)
  call add(total, 1, 2, 3, 4, 5, ierr)
  print *, total
  call MPI_Finalize(ierr)
end program
