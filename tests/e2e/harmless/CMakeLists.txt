# A recorded job lives as long as it would without Stopline, and leaves nothing unannounced.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
foreach(program until_told replaces)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${program} COMPILER ${STOPLINE_MPICC} SOURCES programs/${program}.c)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${program})
endforeach()
add_custom_target(harmless_programs ALL DEPENDS ${built})

stopline_case_tests(flight harmless openmpi ${MPIRUN_OPENMPI} .
    "allocating_dlsym|doctor_tries_the_libraries|agent_crashes|timeout|originals")
stopline_python_tests(outage TIMEOUT 400)
foreach(name failure_without_recorder end_without_recorder killed_relay overflow data_log killed_recorder)
    set_property(TEST e2e.outage.${name} APPEND PROPERTY LABELS long)
endforeach()
stopline_python_tests(batch_line TIMEOUT 900 LABELS long)
