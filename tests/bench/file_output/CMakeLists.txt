include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
if(STOPLINE_MPICC)
    set(program ${CMAKE_CURRENT_BINARY_DIR}/file_output)
    stopline_mpi_program(${program} COMPILER ${STOPLINE_MPICC} SOURCES file_output.c OPTIONS -O2 LIBRARIES -ldl)
    add_custom_target(bench_file_output
        COMMAND stopline record -o file_output.stopline -n 1 ${program}
        COMMAND ${CMAKE_COMMAND} -E rm -rf file_output.stopline file_output.stopline.files
        DEPENDS ${program} stopline-agent stopline_mpi_openmpi
        USES_TERMINAL)
endif()
