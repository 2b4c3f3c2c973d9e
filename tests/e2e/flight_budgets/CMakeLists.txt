# The budgets of the flight recorder, and its choice of ranks by their contributions to reductions.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
macro(flight_budgets_tests mpi compiler launcher all quick)
    foreach(program field culprit)
        stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${program} COMPILER ${compiler}
            SOURCES programs/${program}.c OPTIONS -pthread)
        list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${program})
    endforeach()
    stopline_case_tests(flight flight_budgets ${mpi} ${launcher} "${all}" "${quick}")
endmacro()

flight_budgets_tests(openmpi ${STOPLINE_MPICC} ${MPIRUN_OPENMPI} .
    "clock_readings|full_log_forces_no_checkpoints|rank_without_checkpoints|culprit_of_minimum")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    flight_budgets_tests(mpich ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPIRUN_MPICH} "culprit_of|history_after" "")
endif()
stopline_program_targets(flight_budgets_programs "^mpich/" ${built})
# The advice follows from the rate of the log, so the test's runs need the same speed.
set_tests_properties(e2e.flight_budgets.openmpi.advice_works PROPERTIES RUN_SERIAL ON)
# Checkpoints come by the clock, and each lets the log fill again. A slowed job would therefore log more.
set_tests_properties(e2e.flight_budgets.openmpi.full_log_forces_no_checkpoints PROPERTIES RUN_SERIAL ON)
# These jobs rewrite 100 GB before they grow, which takes too long beside another test.
set_tests_properties(e2e.flight_budgets.openmpi.growing_job_has_no_oom_kill
    e2e.flight_budgets.openmpi.growing_job_has_no_oom_kill_while_its_agents_stall PROPERTIES RUN_SERIAL ON)
