program associated_names
  use mpi
  implicit none
  integer :: e, i, a(3), total
  call MPI_Init(e)
  a = 0
  total = 0
  do i = 1, 2
    outer: associate (x => a(i))
      associate (y => a(3))
        x = 5 * i
        y = y + x
      end associate
      total = total + x
    end associate outer
    associate (z => a(3))
      z = z + 100
      if (z < 0) then
        total = -1
      end if
    end associate
  end do
  total = a(1) + a(2)
  call MPI_Finalize(e)
end program
