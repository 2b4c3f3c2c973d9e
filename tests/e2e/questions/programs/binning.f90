! Leaves out 3 of 10 points, from inside an inner loop.
program binning
  use mpi
  implicit none
  integer :: ierr, point, axis, cell(2), kept
  call MPI_Init(ierr)
  kept = 0
  points: do point = 1, 10
    do axis = 1, 2
      cell(axis) = point * axis
      if (cell(axis) < 2 .or. cell(axis) > 16) & ! OUTSIDE
        cycle points ! DROP
    end do
    kept = kept + 1 ! KEEP
  end do points
  print *, kept
  call MPI_Finalize(ierr)
end program
