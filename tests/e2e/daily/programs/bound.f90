module heat_model
  implicit none
  type :: heat
    real :: t = 0
  contains
    procedure, pass :: advance => heat_step
  end type
contains
  subroutine heat_step(self)
    class(heat) :: self
    self%t = self%t + 1
  end subroutine
end module

program bound
  use heat_model
  use mpi_f08
  implicit none
  type(heat) :: model
  call MPI_Init()
  call model%advance()
  call MPI_Finalize()
end program
