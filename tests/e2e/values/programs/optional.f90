! Optional arguments of several kinds. The first call has none of them, and the second has all.
module options
  implicit none
  type :: cell
    integer :: id
  end type
contains
  subroutine visit(n, shaped, sized, object, copy)
    use mpi
    integer, optional :: n, shaped(:), sized(2)
    class(cell), optional :: object
    integer, optional, value :: copy
    integer :: e
    call MPI_Barrier(MPI_COMM_SELF, e) ! BEFORE
    call MPI_Barrier(MPI_COMM_SELF, e) ! VISIT
    print *, present(n), present(shaped), present(sized), present(object), present(copy)
  end subroutine
end module
program optional
  use mpi
  use options
  implicit none
  integer :: e
  call MPI_Init(e)
  call visit()
  call visit(3, [4, 5], [6, 7], cell(8), 9)
  call MPI_Finalize(e)
end program
