# Vector instructions, discarded values and libraries. The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(instructions instructions openmpi ${MPIRUN_OPENMPI} . "gather_avx512|gaps_of_vectors|taken_branch")
