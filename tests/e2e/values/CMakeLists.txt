# Values as the source spells them: matrix classes, Fortran's objects, and MPI's names. The tests build their programs.
include(../case_tests.cmake)
stopline_case_tests(values matrices openmpi ${MPIRUN_OPENMPI} . "guarded_and_templated_accessors|refusals|padding_is_never_summed")
stopline_case_tests(values objects openmpi ${MPIRUN_OPENMPI} . "polymorphic_objects|polymorphic_arrays|lost_values_do_not_end_gdb|assumed_rank|handles|handles_of_fortran|arrays_of_strings|strings_are_padded")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(values objects mpich ${STOPLINE_MPIRUN_MPICH} handles "")
endif()
