# The scan, and the questions that it answers.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
stopline_case_tests(questions questions openmpi ${MPIRUN_OPENMPI} . "counts_equal_gcov|why|writes|walk|busy_line|busy_line_with_threads")
stopline_case_tests(questions python_questions openmpi ${MPIRUN_OPENMPI} . "why_and_walk")
stopline_case_tests(questions examined openmpi ${MPIRUN_OPENMPI} . "c|cxx|fortran|python")
