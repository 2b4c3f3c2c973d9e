! A correct program. The runtime of OpenCoarrays leaves one of its own messages unreceived.
program hello
  implicit none
  integer :: number[*]
  number = this_image()
  sync all
  if (this_image() == 1) print *, number[num_images()]
  sync all
end program
