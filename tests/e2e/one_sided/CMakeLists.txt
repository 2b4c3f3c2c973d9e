include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)

set(built)
function(one_sided_programs folder cc fortran)
    foreach(name rma_errors early_accesses rma_correct)
        stopline_mpi_program(${folder}/${name} COMPILER ${cc} SOURCES ${name}.c OPTIONS -fopenmp ${ARGN})
        list(APPEND built ${folder}/${name})
    endforeach()
    stopline_mpi_program(${folder}/early_fortran COMPILER ${fortran} SOURCES early_fortran.f90 OPTIONS ${ARGN})
    set(built ${built} ${folder}/early_fortran PARENT_SCOPE)
endfunction()

# one_sided_variant(<name> <launcher> <C wrapper> <Fortran wrapper> <option>...): all cases again, as a long test.
macro(one_sided_variant name launcher)
    one_sided_programs(${CMAKE_CURRENT_BINARY_DIR}/${name} ${ARGN})
    add_test(NAME e2e.one_sided.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/one_sided_test.py)
    set_tests_properties(e2e.one_sided.${name} PROPERTIES LABELS "e2e;one_sided;long" TIMEOUT 600
        ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_LAUNCHER=${launcher};TEST_VARIANT=${name}")
endmacro()

one_sided_programs(${CMAKE_CURRENT_BINARY_DIR} ${STOPLINE_MPICC} ${STOPLINE_MPIFORT})
stopline_python_tests(one_sided TIMEOUT 180)
one_sided_variant(optimized ${MPIRUN_OPENMPI} ${STOPLINE_MPICC} ${STOPLINE_MPIFORT} -O2)
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH AND STOPLINE_MPIFORT_MPICH)
    one_sided_variant(mpich ${STOPLINE_MPIRUN_MPICH} ${STOPLINE_MPICC_MPICH} ${STOPLINE_MPIFORT_MPICH} -w)
endif()
add_custom_target(stopline_one_sided_programs ALL DEPENDS ${built})
