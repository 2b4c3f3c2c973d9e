# The search over time: reductions, `values` and `when` without a line, and the change within a time step.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(over_time over_time openmpi ${MPIRUN_OPENMPI} . "live_search")

stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/shift COMPILER ${STOPLINE_MPICC} SOURCES programs/shift.c)
add_custom_target(over_time_programs DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/shift)
stopline_window_test(over_time_window_test window_test.cpp)
add_dependencies(over_time_window_test over_time_programs)
stopline_for_long_tests(over_time_window_test)
target_compile_definitions(over_time_window_test PRIVATE SHIFT_PROGRAM="${CMAKE_CURRENT_BINARY_DIR}/shift")
add_test(NAME e2e.over_time.window COMMAND over_time_window_test)
set_tests_properties(e2e.over_time.window PROPERTIES LABELS "over_time;long" TIMEOUT 600
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto")
