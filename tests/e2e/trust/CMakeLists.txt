# The past of a faulty program is true, or the answer says that it is not.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(trust trust openmpi ${MPIRUN_OPENMPI} .
    "early_read|failure_after_early_arrival|missed_assert|shared_window_race|invalid_buffers|data_race|unset_variable|pcontrol|sent_data_of_a_recording")
stopline_case_tests(trust faults openmpi ${MPIRUN_OPENMPI} . "")
stopline_case_tests(trust functions openmpi ${MPIRUN_OPENMPI} . ".*")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH AND STOPLINE_MPIFORT_MPICH)
    stopline_case_tests(trust trust mpich ${STOPLINE_MPIRUN_MPICH} "early|empty|failure|missed|shared|invalid|unwatched|pcontrol|fortran" "")
    stopline_case_tests(trust faults mpich ${STOPLINE_MPIRUN_MPICH} . "")
    stopline_case_tests(trust functions mpich ${STOPLINE_MPIRUN_MPICH} . ".*")
endif()
