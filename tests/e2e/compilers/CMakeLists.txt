# The code of the compilers that clusters have. The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(compilers compilers openmpi ${MPIRUN_OPENMPI} . "unrolled_by_gcc|where|rounded_number")
