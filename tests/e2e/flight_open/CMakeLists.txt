# Opening a flight recording: ranks on demand, several saves, time steps, output and changed libraries.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(flight flight_open openmpi ${MPIRUN_OPENMPI} . "memory_limit|prefix_with_space")
