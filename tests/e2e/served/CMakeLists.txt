# `stopline serve`, `do`, `join` and `mcp`, and arrays as files.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(here ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${here}/faults COMPILER ${STOPLINE_MPICC} SOURCES programs/faults.c)
stopline_mpi_program(${here}/effects COMPILER ${STOPLINE_MPICXX} SOURCES programs/effects.cpp OPTIONS -g3 -DOMPI_SKIP_MPICXX)
stopline_mpi_program(${here}/plate COMPILER ${STOPLINE_MPIFORT} SOURCES programs/plate.f90)
add_custom_target(served_programs ALL DEPENDS ${here}/faults ${here}/effects ${here}/plate)

stopline_case_tests(served shell openmpi ${MPIRUN_OPENMPI} . "hang|crash|wrong_number|two_clients|long_answer|names|bad_requests|another_user|terminated|deleted_socket")
stopline_case_tests(served mcp openmpi ${MPIRUN_OPENMPI} . "hang|crash|wrong_number|protocol|two_clients|read_only|ranks_stay")
stopline_case_tests(served array_files openmpi ${MPIRUN_OPENMPI} . "c")
