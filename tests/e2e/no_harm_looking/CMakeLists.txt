# Looking at a job or at a recording changes neither the job nor the user's files. The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(no_harm assignments openmpi ${MPIRUN_OPENMPI} . "keyword_arguments|c_expressions")
stopline_case_tests(no_harm reruns openmpi ${MPIRUN_OPENMPI} .
    "foreign_recording_in_a_pipe|move_asks_at_the_prompt|explore_is_contained|job_runs_without_its_agents")
stopline_case_tests(no_harm polling openmpi ${MPIRUN_OPENMPI} . "spins_with_other_exits")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(no_harm reruns mpich ${STOPLINE_MPIRUN_MPICH} "explore|job_runs" "")
    stopline_case_tests(no_harm polling mpich ${STOPLINE_MPIRUN_MPICH} "spins|real_deadlocks" "")
endif()
# The warning needs 15 s without work, and on a crowded processor the loop's readings of the clock count as work.
set_tests_properties(e2e.polling.openmpi.clock PROPERTIES RUN_SERIAL TRUE)
