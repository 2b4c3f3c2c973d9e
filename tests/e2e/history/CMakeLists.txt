# Long histories: `stopline record --history`, and the parts that `stopline replay` extracts.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
macro(history_tests mpi compiler launcher all quick)
    foreach(program steps traffic)
        stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${program} COMPILER ${compiler}
            SOURCES programs/${program}.c OPTIONS -fopenmp)
        list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${program})
    endforeach()
    stopline_case_tests(history history ${mpi} ${launcher} "${all}" "${quick}")
endmacro()

history_tests(openmpi ${STOPLINE_MPICC} ${MPIRUN_OPENMPI} . "cause_on_another_rank|seeded_traffic_1|options")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    history_tests(mpich ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPIRUN_MPICH} "cause_on_another_rank|seeded_traffic" "")
endif()
stopline_program_targets(history_programs "^mpich/" ${built})
