# Small MPI programs, built as a user would build them: by the MPI compiler wrappers with -g -O0 and nothing of ours.
# The options of this project's own targets (build type, sanitizers) must not reach them.
include_guard(GLOBAL)

# The tests expect Open MPI. Otherwise the demos use the MPI on PATH, whose mpirun will start them.
set(family)
if(STOPLINE_TESTS)
    set(family .openmpi)
endif()
find_program(STOPLINE_MPICC NAMES mpicc${family} mpicc)
find_program(STOPLINE_MPICXX NAMES mpicxx${family} mpicxx mpic++)
find_program(STOPLINE_MPIFORT NAMES mpifort${family} mpifort mpif90)

# stopline_compile_folder(<variable> <output file> <source>...): the working directory for a compilation.
# Fortran compilers write and read module files there, so each of their compilations gets its own.
function(stopline_compile_folder variable output)
    set(folder ${CMAKE_CURRENT_BINARY_DIR})
    if(ARGN MATCHES "[.][fF](or|tn|[0-9][0-9])?(;|$)")
        file(RELATIVE_PATH name ${CMAKE_BINARY_DIR} ${output})
        set(folder ${CMAKE_BINARY_DIR}/fortran-modules/${name})
        file(MAKE_DIRECTORY ${folder})
    endif()
    set(${variable} ${folder} PARENT_SCOPE)
endfunction()

# stopline_mpi_program(<output file> COMPILER <wrapper> SOURCES <file>... [DEPENDS <file>...] [OPTIONS <option>...]
#                      [LIBRARIES <option>...])
# Adds the rule that makes the output file. The caller collects the outputs in a target.
function(stopline_mpi_program output)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "COMPILER" "SOURCES;DEPENDS;OPTIONS;LIBRARIES")
    set(sources)
    foreach(source IN LISTS arg_SOURCES)
        list(APPEND sources ${CMAKE_CURRENT_SOURCE_DIR}/${source})
    endforeach()
    set(warnings -Wall -Wextra)
    if(STOPLINE_WARNINGS_AS_ERRORS)
        list(APPEND warnings -Werror)
    endif()
    cmake_path(GET output PARENT_PATH folder)
    cmake_path(GET output FILENAME name)
    file(MAKE_DIRECTORY ${folder})
    stopline_compile_folder(work ${output} ${sources})
    add_custom_command(OUTPUT ${output}
        COMMAND ${arg_COMPILER} -g -O0 ${warnings} ${arg_OPTIONS} -o ${output} ${sources} ${arg_LIBRARIES}
        WORKING_DIRECTORY ${work}
        DEPENDS ${sources} ${arg_DEPENDS}
        COMMENT "Building MPI program ${name}"
        VERBATIM)
endfunction()

# stopline_mpi_compiler(<variable> <source>): the compiler wrapper for the source's language.
function(stopline_mpi_compiler variable source)
    if(source MATCHES "f90$")
        set(${variable} ${STOPLINE_MPIFORT} PARENT_SCOPE)
    elseif(source MATCHES "cpp$")
        set(${variable} ${STOPLINE_MPICXX} PARENT_SCOPE)
    else()
        set(${variable} ${STOPLINE_MPICC} PARENT_SCOPE)
    endif()
endfunction()
