program model
  use solver
  implicit none
  interface
    subroutine usleep(microseconds) bind(c)
      use iso_c_binding
      integer(c_int), value :: microseconds
    end subroutine
  end interface
  type(step_controls) :: controls
  character(16) :: fault
  integer :: steps, pause_ms, tables, step, i, unit, log_unit
  real(8) :: energy = 0, seconds = 0, mean, start

  call start_parallel()
  open (newunit=unit, file='model.in', action='read') ! HARMLESS: never closed
  read (unit, *) cells, steps, pause_ms, tables
  call load_tables()
  call new_field(field, cells + 1)
  do i = 1, cells
    field(i) = 2 + sin(0.1d0 * (my_rank * cells + i))
  end do
  if (my_rank == 0) open (newunit=log_unit, file='model.log', status='replace')
  do step = 0, steps - 1
    mean = seconds / step ! HARMLESS: the first one is a NaN, and unused
    start = MPI_Wtime()
    fault = ''
    if (step == 3 .and. my_rank == rank_count - 1) call get_command_argument(1, fault)
    call set_controls()
    call advance(controls)
    if (controls%reports) energy = global_sum(sum(field(1:cells)**2))
    seconds = seconds + MPI_Wtime() - start
    if (my_rank == 0) then
      print '(a, i0, a, f0.6)', 'step ', step, ' energy = ', energy
      write (log_unit, '(a, i0, a, es9.2, a)') 'step ', step, ', mean time', merge(mean, seconds, step > 0), ' s'
      flush (6)
      flush (log_unit)
    end if
    call usleep(1000 * pause_ms)
  end do
  if (my_rank == 0) then
    open (newunit=unit, file='model.out', status='replace')
    write (unit, '(f0.6)') energy
    close (unit)
  end if
  call MPI_Finalize(ierr)
contains
  subroutine set_controls()
    controls%material = merge(2_8**40, 1_8, fault == 'crash') ! FAULT
    controls%most_sweeps = merge(1, 50, fault == 'abort') ! FAULT
    controls%order = merge('two', '2  ', fault == 'exception') ! FAULT
    controls%root = merge(rank_count, 0, fault == 'mpi_error') ! FAULT
    controls%reports = fault /= 'deadlock' ! FAULT
    controls%shrink = merge(1d0, 0.5d0, fault == 'loop') ! FAULT
    controls%supply = merge(-4d0, 4d0, fault == 'nan') ! FAULT
    controls%rate = merge(0.5d0, 0.25d0, fault == 'wrong') ! FAULT
  end subroutine

  subroutine load_tables()
    integer :: number, k
    call new_field(table, 8191)
    do number = tables, 1, -1
      do k = 0, ubound(table, 1)
        table(k) = 1d0 / (number + k)
      end do
      call broadcast(table, mod(number, rank_count))
    end do
  end subroutine
end program
