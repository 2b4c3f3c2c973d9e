# The code of the compilers that clusters have. The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(compilers compilers openmpi ${MPIRUN_OPENMPI} . "unrolled_by_gcc|rounded_number")

add_test(NAME e2e.compilers.branches COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/branches_test.py)
set_tests_properties(e2e.compilers.branches PROPERTIES LABELS "e2e;compilers")
