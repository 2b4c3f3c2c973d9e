# Replays in a second build of the program.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(here ${CMAKE_CURRENT_BINARY_DIR})
set(built)
# Each build has a folder. The job finds its library through LD_LIBRARY_PATH.
function(second_build folder)
    set(to ${here}/${folder})
    stopline_mpi_program(${to}/librelax.so COMPILER ${STOPLINE_MPICC} SOURCES programs/relax.c OPTIONS -shared -fPIC ${ARGN})
    stopline_mpi_program(${to}/smooth COMPILER ${STOPLINE_MPICC} SOURCES programs/smooth.c DEPENDS ${to}/librelax.so
        OPTIONS -fopenmp ${ARGN} LIBRARIES -L${to} -lrelax)
    set(built ${built} ${to}/smooth PARENT_SCOPE)
endfunction()
second_build(fast -O3)
second_build(debug)
second_build(checked -fsanitize=address,undefined)
stopline_mpi_program(${here}/fast/grid COMPILER ${STOPLINE_MPIFORT} SOURCES programs/grid.f90 OPTIONS -O3)
stopline_mpi_program(${here}/checked/grid COMPILER ${STOPLINE_MPIFORT} SOURCES programs/grid.f90 OPTIONS -fcheck=all -fsanitize=address)
stopline_mpi_program(${here}/fast/lifetimes COMPILER ${STOPLINE_MPICXX} SOURCES programs/lifetimes.cpp OPTIONS -O2 -w -DOMPI_SKIP_MPICXX)
stopline_mpi_program(${here}/checked/lifetimes COMPILER ${STOPLINE_MPICXX} SOURCES programs/lifetimes.cpp
    OPTIONS -w -DOMPI_SKIP_MPICXX -fsanitize=address,bounds -D_GLIBCXX_ASSERTIONS)
add_custom_target(debug_build_programs ALL DEPENDS ${built} ${here}/fast/grid ${here}/checked/grid ${here}/fast/lifetimes
    ${here}/checked/lifetimes)

stopline_case_tests(debug_build debug_build openmpi ${MPIRUN_OPENMPI} . "steps_and_searches|wrong_subscript")
