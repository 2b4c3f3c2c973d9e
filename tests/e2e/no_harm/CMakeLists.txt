# A job that needs nearly all of its memory and disk has the same results under Stopline as without it.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(program ${CMAKE_CURRENT_BINARY_DIR}/openmpi/mix)
stopline_mpi_program(${program} COMPILER ${STOPLINE_MPICC} SOURCES programs/mix.c OPTIONS -pthread)
stopline_program_targets(no_harm_programs "^mpich/" ${program})
stopline_case_tests(no_harm disk openmpi ${MPIRUN_OPENMPI} . "output|mapped_file|inodes|file_size_limit|mpi_iwrite")
stopline_case_tests(no_harm tags openmpi ${MPIRUN_OPENMPI} . replay)
stopline_case_tests(no_harm mix openmpi ${MPIRUN_OPENMPI} . "")
