file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} programs/*)
set(built)
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    stopline_mpi_compiler(compiler ${source})
    foreach(level O0 O3)
        # These programs make mistakes that the compiler can see.
        stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${level}/${name} COMPILER ${compiler} SOURCES ${source}
            OPTIONS -${level} -fopenmp -w)
        list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${level}/${name})
    endforeach()
endforeach()
stopline_program_targets(stopline_memory_check_programs "O0/arrays|/(cxx_|fortran_|member_|short_|unusual_)" ${built})

stopline_python_tests(memory_arrays TIMEOUT 300)
stopline_python_tests(memory_check TIMEOUT 180)
stopline_python_tests(memory_kinds TIMEOUT 600)
stopline_python_tests(memory_replay TIMEOUT 600)
