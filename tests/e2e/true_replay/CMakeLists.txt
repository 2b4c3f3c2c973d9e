# A replay shows the run that happened, or says that it does not.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(true_replay same_inputs openmpi ${MPIRUN_OPENMPI} . "pid_seed|own_pid_is_translated|other_data")
stopline_case_tests(true_replay same_symbols openmpi ${MPIRUN_OPENMPI} . "programs_behind_a_wrapper|finding_after_a_rebuild")
stopline_case_tests(true_replay same_past openmpi ${MPIRUN_OPENMPI} . "")
stopline_case_tests(true_replay same_ranks openmpi ${MPIRUN_OPENMPI} . "")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(true_replay lone_worlds mpich ${STOPLINE_MPIRUN_MPICH} . ".*")
endif()
