# Every command takes a name for the variable that the language means. The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(scopes scopes openmpi ${MPIRUN_OPENMPI} . "modules|stop_after_calls|optimised_cxx")
stopline_case_tests(scopes truth openmpi ${MPIRUN_OPENMPI} . "fortran|cxx|c|slices")
