# Steps over lines that loop.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
stopline_case_tests(stepping line_steps openmpi ${MPIRUN_OPENMPI} . "array_statements|long_lines|step_at_a_crash|calls_exceptions_and_returns")
