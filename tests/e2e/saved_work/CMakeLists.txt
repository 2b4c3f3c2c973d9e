# The answers stay right where Stopline keeps or skips work to be fast.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
stopline_case_tests(stepping saved_work openmpi ${MPIRUN_OPENMPI} . .*)
