# A time step has the number of the program's own counter, and begins at the head of its loop.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(true_steps true_steps openmpi ${MPIRUN_OPENMPI} . "borders_in_optimised_code|solver_inside")
