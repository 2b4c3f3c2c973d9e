! Usage: coarray_halo STEPS. A periodic stencil on coarrays: each image puts one ghost cell and gets the other.
! The result is compared with a serial computation.
program coarray_halo
  implicit none
  integer, parameter :: n = 1000, modulus = 1000003
  integer, allocatable :: u(:)[:], whole(:)
  integer :: next(n), me, right, steps, step, i, ghost, wrong
  character(len=16) :: argument

  call get_command_argument(1, argument)
  read (argument, *) steps
  me = this_image()
  right = modulo(me, num_images()) + 1
  allocate (u(0:n + 1)[*])
  whole = [(i, i=1, n*num_images())]
  u(1:n) = whole((me - 1)*n + 1:me*n)

  do step = 1, steps
    sync all
    u(0)[right] = u(n)
    u(n + 1) = u(1)[right]
    sync all
    ghost = u(0) + u(n + 1) ! GHOSTS
    do i = 1, n
      next(i) = modulo(u(i - 1) + 2*u(i) + 3*u(i + 1), modulus)
    end do
    do i = 1, n
      u(i) = next(i) ! UPDATE
    end do
    whole = modulo(cshift(whole, -1) + 2*whole + 3*cshift(whole, 1), modulus)
  end do

  wrong = count(u(1:n) /= whole((me - 1)*n + 1:me*n))
  call co_sum(wrong)
  if (wrong /= 0) error stop "result is wrong"
  if (me == 1) print '(a, i0, a)', "result is correct after ", steps, " steps"
end program coarray_halo
