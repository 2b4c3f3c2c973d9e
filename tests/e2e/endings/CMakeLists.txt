# `explain` on every ending of a job, from every source. cells.txt has the table.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)

set(built)
macro(endings_models mpi c cxx fortran)
    set(here ${CMAKE_CURRENT_BINARY_DIR}/${mpi})
    stopline_mpi_program(${here}/model_c COMPILER ${c} OPTIONS -fopenmp LIBRARIES -lm
        SOURCES models/c/main.c models/c/parallel.c models/c/solver.c DEPENDS models/c/model.h)
    stopline_mpi_program(${here}/model_cxx COMPILER ${cxx} OPTIONS -fopenmp -DOMPI_SKIP_MPICXX -DMPICH_SKIP_MPICXX
        SOURCES models/cxx/main.cpp DEPENDS models/cxx/rod.h models/cxx/team.h)
    stopline_mpi_program(${here}/model_fortran COMPILER ${fortran} OPTIONS -fopenmp
        SOURCES models/fortran/parallel.f90 models/fortran/solver.f90 models/fortran/main.f90)
    list(APPEND built ${here}/model_c ${here}/model_cxx ${here}/model_fortran)
endmacro()

set(launcher_openmpi ${MPIRUN_OPENMPI})
endings_models(openmpi ${STOPLINE_MPICC} ${STOPLINE_MPICXX} ${STOPLINE_MPIFORT})
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    set(launcher_mpich ${STOPLINE_MPIRUN_MPICH})
    endings_models(mpich ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPICXX_MPICH} ${STOPLINE_MPIFORT_MPICH})
endif()
stopline_program_targets(endings_programs "^mpich/" ${built})

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cells.txt)
file(STRINGS cells.txt rows REGEX "^(default|long) ")
foreach(row IN LISTS rows)
    separate_arguments(cell UNIX_COMMAND "${row}")
    list(POP_FRONT cell suite mpi)
    if(NOT launcher_${mpi})
        continue()
    endif()
    string(JOIN . name e2e.endings ${mpi} ${cell})
    add_test(NAME ${name} COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/endings_test.py ${cell})
    string(REPLACE default e2e label ${suite})
    set_tests_properties(${name} PROPERTIES LABELS "${label};endings" TIMEOUT 600
        ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_MPI=${mpi};TEST_LAUNCHER=${launcher_${mpi}}")
endforeach()

add_test(NAME e2e.endings.all_pairs COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/pairs_test.py)
set_tests_properties(e2e.endings.all_pairs PROPERTIES LABELS "e2e;endings")
