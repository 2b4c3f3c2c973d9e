! OpenCoarrays 2.10 sends a strided section by one lock, put and unlock for each element: 6 million calls here.
program section
  implicit none
  real :: whole(200, 200)[*], half(100, 200)
  integer :: step, first
  first = 100 * (this_image() - 1) + 1
  do step = 1, 100
    half = step
    whole(first:first + 99, :)[1] = half
    sync all
  end do
  if (this_image() == 1) print *, sum(whole)
end program
