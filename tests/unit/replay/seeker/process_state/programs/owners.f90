module fields
  use iso_c_binding
  implicit none
  type :: patch
    integer, allocatable :: cells(:)
  end type
  real(8), allocatable :: density(:, :)
  type(patch), allocatable :: patches(:)
  interface
    subroutine ask(block, address) bind(c)
      import c_intptr_t
      integer(c_intptr_t), value :: block, address
    end subroutine
  end interface
end module

program owners
  use fields
  implicit none
  real(8), allocatable :: profile(:)
  integer :: counts(4)
  character(len=40) :: text
  allocate(profile(0:299 + command_argument_count()))
  call random_number(profile(0))
  allocate(density(0:3, 5), patches(2))
  allocate(patches(2)%cells(7))
  call ask(loc(profile), loc(profile) + 300 * 8)
  call ask(loc(density), loc(density(2, 4)))
  call ask(loc(patches(2)%cells), loc(patches(2)%cells(3)))
  call ask(0_c_intptr_t, loc(counts(2)))
  write(text, *) profile(0) ! too large a frame to be inlined, where gfortran would drop the descriptor
  deallocate(profile)
end program
