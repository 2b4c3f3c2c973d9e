# A job that needs nearly all of its memory and disk has the same results under Stopline as without it.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
foreach(program mix stopped_waits)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/openmpi/${program})
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/openmpi/${program} COMPILER ${STOPLINE_MPICC}
        SOURCES programs/${program}.c OPTIONS -pthread)
endforeach()
stopline_program_targets(no_harm_programs "^mpich/" ${built})
stopline_case_tests(no_harm stopped_waits openmpi ${MPIRUN_OPENMPI} . ".*")
stopline_case_tests(no_harm disk openmpi ${MPIRUN_OPENMPI} . "output|mapped_file|inodes|file_size_limit|mpi_iwrite|recording_moves")
stopline_case_tests(no_harm tags openmpi ${MPIRUN_OPENMPI} . replay)
stopline_case_tests(no_harm mix openmpi ${MPIRUN_OPENMPI} . "")
