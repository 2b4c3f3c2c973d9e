! Each output statement passes its number in another way.
subroutine report(flux, ratio, cells)
  real(8) :: flux(4)
  real :: ratio
  integer :: cells
  character(20) :: text
  print *, 'cells =', cells, 'visited'
  write (*, '(a, f8.3, a, es12.4)') 'ratio =', ratio, &
    ' root =', sqrt(flux(4))
  print '(a, 2f8.2)', 'fluxes =', flux(1:2)
  write (text, '(f8.2)') flux(3)
  print *, 'text = ', trim(text)
end subroutine

program printed
  real(8) :: flux(4)
  real :: ratio
  integer :: cells, ierr, extra
  call MPI_Init(ierr)
  extra = command_argument_count()
  cells = 7 + extra ! CELLS
  ratio = 0.375 + extra ! RATIO
  flux(1) = 11.5d0 + extra ! FLUXES
  flux(2) = 12.5d0 + extra
  flux(3) = 13.5d0 + extra ! TEXT
  flux(4) = 14.5d0 + extra ! ROOT
  call report(flux, ratio, cells)
  call MPI_Finalize(ierr)
end program
