if(NOT (STOPLINE_OTF2 AND OTF2_FOUND))
    return()
endif()

set(program ${CMAKE_CURRENT_BINARY_DIR}/records)
stopline_mpi_program(${program} COMPILER ${STOPLINE_MPICC} SOURCES programs/records.c)
add_custom_target(stopline_export_programs ALL DEPENDS ${program})

add_test(NAME e2e.export.otf2 COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/otf2_test.py)
set_tests_properties(e2e.export.otf2 PROPERTIES LABELS "e2e;export" TIMEOUT 300 SKIP_REGULAR_EXPRESSION "skipped=1"
    ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_LAUNCHER=${MPIRUN_OPENMPI};PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../install")
