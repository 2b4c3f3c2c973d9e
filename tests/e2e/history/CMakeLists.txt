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

history_tests(openmpi ${STOPLINE_MPICC} ${MPIRUN_OPENMPI} . "cause_on_another_rank|seeded_traffic_with_threads|options|fast_log")
stopline_case_tests(history pieces openmpi ${MPIRUN_OPENMPI} . chain_goes_on)
stopline_case_tests(history relay openmpi ${MPIRUN_OPENMPI} . seeded_traffic_1)
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    history_tests(mpich ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPIRUN_MPICH} "cause_on_another_rank|seeded_traffic" "")
    stopline_case_tests(history pieces mpich ${STOPLINE_MPIRUN_MPICH} chain_goes_on "")
    stopline_case_tests(history relay mpich ${STOPLINE_MPIRUN_MPICH} "seeded_traffic_2|fast_sender|cancel" "")
endif()
stopline_program_targets(history_programs "^mpich/" ${built})
