# A long history as the past of the session that has opened it.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
foreach(program ledger blocks gain late_abort replaces_file slow_growth)
    set(options -O0 -fopenmp)
    if(program MATCHES "gain|replaces_file")
        set(options -O2)
    endif()
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${program} COMPILER ${STOPLINE_MPICC}
        SOURCES programs/${program}.c OPTIONS ${options})
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${program})
endforeach()
stopline_program_targets(whole_open_programs "^(blocks|gain|late_abort|replaces_file|slow_growth)" ${built})

stopline_case_tests(history open_history openmpi ${MPIRUN_OPENMPI} . move_and_undo)
stopline_case_tests(history history_walk openmpi ${MPIRUN_OPENMPI} . "")
