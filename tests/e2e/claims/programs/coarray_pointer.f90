! Each run writes 48. The pointer's target is not attached to the dynamic window, so a replay computes 6.
program halo
  implicit none
  type view
    real(8), pointer :: cells(:)
  end type
  type(view), allocatable :: peer[:]
  real(8), allocatable, target :: u(:)
  integer :: step, unit
  allocate(u(2), peer[*])
  u = this_image()
  peer%cells => u
  do step = 1, 5
    sync all
    peer[3 - this_image()]%cells(2) = u(1)
    sync all
    u(1) = u(1) + u(2)
  end do
  if (this_image() == 1) then
    open(newunit=unit, file='result.txt')
    write(unit, *) 'sum', u(1)
    close(unit)
  end if
end program
