# The true final state that the flight recorder saves of a rank.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(flight final_state openmpi ${MPIRUN_OPENMPI} . "crash_at_20|abort_without_history|hang_after_thread_race|restart_file")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(flight final_state mpich ${STOPLINE_MPIRUN_MPICH} "[a-z_]+_at_20|restart_file" "")
endif()
