set(program ${CMAKE_CURRENT_BINARY_DIR}/patterns)
stopline_mpi_program(${program} COMPILER ${STOPLINE_MPICC} SOURCES programs/patterns.c)
stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/gather_any COMPILER ${STOPLINE_MPICC} SOURCES programs/gather_any.c)
add_custom_target(stopline_large_programs ALL DEPENDS ${program} ${CMAKE_CURRENT_BINARY_DIR}/gather_any)

add_test(NAME e2e.large.recording COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/recording_test.py)
set_tests_properties(e2e.large.recording PROPERTIES LABELS "e2e;large" TIMEOUT 300
    ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_LAUNCHER=${MPIRUN_OPENMPI};PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../install")
