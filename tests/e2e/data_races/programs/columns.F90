module fields
  implicit none
  real(8), allocatable :: u(:, :)
  real(8) :: flux(10)
contains
  subroutine forgets_private(n)
    integer :: n, i, j
#ifdef FIXED
    !$omp parallel do private(flux)
#else
    !$omp parallel do
#endif
    do j = 1, 8
      do i = 1, n
        flux(i) = u(i, j) + j ! fill
      end do
      do i = 1, n
        u(i, j) = 2 * flux(i) ! use
      end do
    end do
  end subroutine

  subroutine sweeps()
    integer :: j
#ifndef FIXED
    !$omp parallel do num_threads(2)
#endif
    do j = 1, 8
      u(3, j) = u(3, j - 1) + 1 ! sweep
    end do
  end subroutine

  ! This one is correct in both forms.
  subroutine reduces()
    real(8) :: total, largest
    real(8), allocatable :: column(:)
    integer :: j, visits
    total = 0
    largest = 0
    visits = 0
    allocate(column(10))
    !$omp parallel private(column)
    !$omp workshare
    u = u + 1
    !$omp end workshare
    !$omp do schedule(dynamic) reduction(+:total) reduction(max:largest)
    do j = 1, 8
      column = u(:, j)
      total = total + sum(column)
      largest = max(largest, maxval(column))
      !$omp atomic
      visits = visits + 1
    end do
    print *, total, largest, visits
    !$omp end parallel
  end subroutine
end module

program columns
  use mpi
  use fields
  implicit none
  integer :: level, error
  call MPI_Init_thread(MPI_THREAD_FUNNELED, level, error)
  allocate(u(10, 0:8), source=1d0)
  call forgets_private(10 + command_argument_count())
  call sweeps()
  call reduces()
  call MPI_Finalize(error)
end program
