module abstract_shapes
  implicit none
  type, abstract :: shape
  end type
  type :: holder
    class(shape), allocatable :: item
  end type
end module

module concrete_shapes_with_a_long_name
  use abstract_shapes
  implicit none
  type, extends(shape) :: square
    integer :: side = 2
    integer, allocatable :: marks(:)
  end type
  type, extends(square) :: prism_whose_table_is_named_by_a_hash
    integer :: height = 5
  end type
contains
  function sizes(body) result(both)
    class(shape), intent(inout) :: body
    integer :: both(2)
    select type (body)
    class is (square)
      body%marks(2) = 10 * body%side
      both(1) = body%marks(2) + body%side
      both(2) = 1
    end select
    select type (tall => body)
    type is (prism_whose_table_is_named_by_a_hash)
      both(2) = tall%height
    end select
  end function
end module

program shapes
  use mpi
  use concrete_shapes_with_a_long_name
  implicit none
  type(holder) :: shelf(3)
  class(square), allocatable :: row(:)
  class(*), allocatable :: anything
  integer :: e, i, found(2)
  call MPI_Init(e)
  allocate (shelf(1)%item, source=square(3, [1, 2]))
  allocate (shelf(2)%item, source=prism_whose_table_is_named_by_a_hash(4, [3, 4], 7))
  allocate (prism_whose_table_is_named_by_a_hash :: row(3))
  allocate (anything, source=square(9, [5]))
  do i = 1, 2
    row(i + 1)%side = 20 + i
    found = sizes(shelf(i)%item)
  end do
  print *, found
  call MPI_Finalize(e)
end program
