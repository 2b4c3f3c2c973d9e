# The flight recorder: `stopline record --last`, and the ranks that `stopline open` restores.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
macro(flight_tests mpi compiler launcher all quick)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/late COMPILER ${compiler} SOURCES programs/late.c
        OPTIONS -fopenmp LIBRARIES -lm -lrt)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/chatty COMPILER ${compiler} SOURCES programs/chatty.c)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/unrepeatable COMPILER ${compiler}
        SOURCES programs/unrepeatable.c OPTIONS -fopenmp)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/last_turns COMPILER ${compiler}
        SOURCES programs/last_turns.c OPTIONS -fopenmp)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/struck_while_logged COMPILER ${compiler}
        SOURCES programs/struck_while_logged.c LIBRARIES -lrt)
    foreach(program late chatty unrepeatable last_turns struck_while_logged)
        list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${program})
    endforeach()
    stopline_case_tests(flight flight ${mpi} ${launcher} "${all}" "${quick}")
endmacro()

flight_tests(openmpi ${STOPLINE_MPICC} ${MPIRUN_OPENMPI} . "crash|abort|changed_program|stalled_reader_is_no_hang|options")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    flight_tests(mpich ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPIRUN_MPICH} "crash|abort|mpi_error|hang|openmp|terminated|image_of_crash" "")
endif()
stopline_program_targets(flight_programs "^mpich/" ${built})
