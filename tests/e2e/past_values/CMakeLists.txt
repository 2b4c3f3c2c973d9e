# The values of an expression at the past visits of a line. ../comparing/window_test.cpp tests their plot.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(built)
foreach(level O0 O2)
    set(folder ${CMAKE_CURRENT_BINARY_DIR}/openmpi)
    stopline_mpi_program(${folder}/series_${level} COMPILER ${STOPLINE_MPICC} SOURCES programs/series.c OPTIONS -${level})
    stopline_mpi_program(${folder}/team_${level} COMPILER ${STOPLINE_MPICC} SOURCES programs/team.c OPTIONS -${level} -fopenmp)
    stopline_mpi_program(${folder}/members_${level} COMPILER ${STOPLINE_MPICXX} SOURCES programs/members.cpp
        OPTIONS -${level} -DOMPI_SKIP_MPICXX)
    # Each build has its own folder for the module file.
    stopline_mpi_program(${folder}/fields_${level} COMPILER ${STOPLINE_MPIFORT} SOURCES programs/fields.f90
        OPTIONS -${level})
    list(APPEND built ${folder}/series_${level} ${folder}/team_${level} ${folder}/members_${level} ${folder}/fields_${level})
endforeach()
add_custom_target(past_values_programs ALL DEPENDS ${built})
stopline_case_tests(past_values values openmpi ${MPIRUN_OPENMPI} . "optimised_c|optimised_fortran|cxx|threads|ranks_and_intervals")
