include(mpi_programs.cmake)

set(demo_folder ${CMAKE_BINARY_DIR}/demo)
set(demo_outputs)
# A wrapper can be installed without its compiler, as in a conda environment. The C demos then use ours.
set(mpicc ${STOPLINE_MPICC})
execute_process(COMMAND ${STOPLINE_MPICC} --version RESULT_VARIABLE no_c OUTPUT_QUIET ERROR_QUIET)
execute_process(COMMAND ${STOPLINE_MPIFORT} --version RESULT_VARIABLE no_fortran OUTPUT_QUIET ERROR_QUIET)
if(no_c)
    list(PREPEND mpicc ${CMAKE_COMMAND} -E env OMPI_CC=${CMAKE_C_COMPILER} MPICH_CC=${CMAKE_C_COMPILER})
endif()
if(STOPLINE_MPICC)
    foreach(name rows ring halo nan_through_halo)
        stopline_mpi_program(${demo_folder}/${name} COMPILER "${mpicc}" SOURCES demo/${name}.c LIBRARIES -lm)
        list(APPEND demo_outputs ${demo_folder}/${name})
    endforeach()
else()
    message(STATUS "mpicc not found: the demo programs in C are not built")
endif()
if(NOT no_fortran)
    # gfortran leaves the module file in the working directory, which is this folder's in the build tree.
    stopline_mpi_program(${demo_folder}/heat COMPILER ${STOPLINE_MPIFORT} SOURCES demo/heat.f90)
    list(APPEND demo_outputs ${demo_folder}/heat)
else()
    message(STATUS "No working mpifort: the demo program in Fortran is not built")
endif()
add_custom_target(stopline_demo ALL DEPENDS ${demo_outputs})

# The window finds a source file beside its program.
install(PROGRAMS ${demo_outputs} DESTINATION ${STOPLINE_PRIVATE_DIR}/demo)
install(DIRECTORY demo DESTINATION ${STOPLINE_PRIVATE_DIR})

# The agent finds gdb's helper scripts beside itself.
file(GLOB gdb_scripts CONFIGURE_DEPENDS gdb/*.py)
foreach(script IN LISTS gdb_scripts)
    configure_file(${script} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/ COPYONLY)
endforeach()
install(FILES ${gdb_scripts} DESTINATION ${STOPLINE_PRIVATE_DIR})
