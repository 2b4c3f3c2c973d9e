# A long history that can be relied on: threads in its parts, its times, its budget, and the defaults of a part.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
foreach(program threads)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${program} COMPILER ${STOPLINE_MPICC}
        SOURCES programs/${program}.c OPTIONS -fopenmp -pthread)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${program})
endforeach()
add_custom_target(whole_sound_programs ALL DEPENDS ${built})

stopline_case_tests(history threaded_parts openmpi ${MPIRUN_OPENMPI} . openmp)
