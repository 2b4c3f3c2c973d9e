set(folder ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${folder}/libslow.so COMPILER ${CMAKE_C_COMPILER} SOURCES slow_library.c OPTIONS -fPIC -shared)
stopline_mpi_program(${folder}/barrier COMPILER ${STOPLINE_MPICC} SOURCES ../../programs/barrier.c
    DEPENDS ${folder}/libslow.so LIBRARIES -Wl,--no-as-needed -L${folder} -lslow -Wl,-rpath,${folder})
add_custom_target(stopline_slow_start_programs ALL DEPENDS ${folder}/barrier)
stopline_script_test(slow_start.cancel cancel RANKS 4 PROGRAM ${folder}/barrier ENVIRONMENT STOPLINE_REWIND=rerun
    LABELS long)
