stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/sweeps COMPILER ${STOPLINE_MPICC} SOURCES programs/sweeps.c)
add_custom_target(stopline_diagram_programs ALL DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/sweeps)

add_test(NAME e2e.diagram.verbs COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/diagram_verbs_test.py)
set_tests_properties(e2e.diagram.verbs PROPERTIES LABELS "e2e;diagram" TIMEOUT 300
    ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};QT_QPA_PLATFORM=offscreen")
