# From a symptom to its cause. The tests compile their programs, since most of them edit the source.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(explain explain openmpi ${MPIRUN_OPENMPI} . "too_few_messages|nan_from_quotient|stale_ghost")
