# Comparing replays with the live run.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(bits ${CMAKE_CURRENT_BINARY_DIR}/random_bits.so)
stopline_mpi_program(${bits} COMPILER ${CMAKE_C_COMPILER} SOURCES programs/random_bits.c OPTIONS -shared -fPIC)
set(built)
macro(verify_program name compiler source)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${name} COMPILER ${compiler} SOURCES programs/${source}
        DEPENDS ${bits} OPTIONS ${ARGN} LIBRARIES ${bits})
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${name})
endmacro()

verify_program(openmpi/chance ${STOPLINE_MPICC} chance.c)
verify_program(openmpi/chance_O3 ${STOPLINE_MPICC} chance.c -O3)
verify_program(openmpi/chance_stripped ${STOPLINE_MPICC} chance.c -O2 -s -no-pie)
verify_program(openmpi/noisy ${STOPLINE_MPICXX} noisy.cpp -fopenmp -DOMPI_SKIP_MPICXX)
foreach(level O0 O3)
    file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${level})
    verify_program(openmpi/chance_f_${level} ${STOPLINE_MPIFORT} chance.f90 -${level} -J${level})
endforeach()
stopline_case_tests(verify verify openmpi ${MPIRUN_OPENMPI} .
    "c|optimised_fortran|noise|python|rank_in_the_past|editor|live_rank_as_truth|recording")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    verify_program(mpich/chance ${STOPLINE_MPICC_MPICH} chance.c)
    stopline_case_tests(verify verify mpich ${STOPLINE_MPIRUN_MPICH} "c\\(|rank_in_the_past|live_rank_as_truth|recording\\(" "")
endif()
add_custom_target(verify_programs ALL DEPENDS ${built})
