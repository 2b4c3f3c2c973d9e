find_program(MPI_C_COMPILER NAMES mpicc.openmpi mpicc)
find_package(MPI REQUIRED COMPONENTS C)
find_program(STOPLINE_MPIFORT NAMES mpifort.openmpi mpifort REQUIRED)
find_program(STOPLINE_MPIRUN NAMES mpirun.openmpi mpirun REQUIRED)

stopline_unit_tests(tracelib_tests FOLDERS format machine/${CMAKE_SYSTEM_PROCESSOR} reader ALONE format/log_output_test.cpp format/ring_test.cpp
    SOURCES preload/requests_test.cpp preload/write_board_test.cpp preload/input_finder_test.cpp
        ${PROJECT_SOURCE_DIR}/tracelib/preload/logs/data/input_finder.cpp
        ${PROJECT_SOURCE_DIR}/tracelib/preload/rank/mpi/requests.cpp LIBRARIES stopline_trace_reader)
target_include_directories(tracelib_tests SYSTEM PRIVATE ${MPI_C_INCLUDE_DIRS})

add_executable(map_run preload/map_run.cpp preload/event_text.h preload/event_text.cpp)
target_compile_definitions(map_run PRIVATE STOPLINE_PRELOAD="$<TARGET_FILE:stopline_mpi_openmpi>")
target_link_libraries(map_run PRIVATE stopline_trace_reader stopline_warnings stopline_sanitizers)

# Programs that the preloaded library traces, started by map_run.
set(c_programs p2p requests polls collectives comms threads ends signatures progress windows files neighbors
    processes freed restarts state errors turns type_sizes)
set(fortran_programs fortran_mpif.f fortran_use.f90 fortran_f08.f90)

# stopline_trace_programs(<folder> <list of outputs> CC <wrapper> FORT <wrapper> C <name>... FORTRAN <file>...)
function(stopline_trace_programs folder outputs)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "CC;FORT" "C;FORTRAN")
    set(made)
    file(MAKE_DIRECTORY ${folder})
    foreach(name ${arg_C})
        add_custom_command(OUTPUT ${folder}/trace_${name}
            COMMAND ${arg_CC} -g -O0 -Wno-stringop-overread -Wno-stringop-overflow -fno-pie -no-pie ${CMAKE_CURRENT_SOURCE_DIR}/programs/${name}.c
                -o ${folder}/trace_${name} -pthread -lm
            DEPENDS programs/${name}.c VERBATIM)
        list(APPEND made ${folder}/trace_${name})
    endforeach()
    foreach(source ${arg_FORTRAN})
        cmake_path(GET source STEM name)
        stopline_compile_folder(work ${folder}/trace_${name} ${source})
        add_custom_command(OUTPUT ${folder}/trace_${name}
            COMMAND ${arg_FORT} -g -O0 -no-pie ${CMAKE_CURRENT_SOURCE_DIR}/programs/${source}
                -o ${folder}/trace_${name}
            WORKING_DIRECTORY ${work} DEPENDS programs/${source} VERBATIM)
        list(APPEND made ${folder}/trace_${name})
    endforeach()
    foreach(style MPIF USE F08)
        stopline_compile_folder(work ${folder}/trace_fortran_more_${style} fortran_more.F90)
        add_custom_command(OUTPUT ${folder}/trace_fortran_more_${style}
            COMMAND ${arg_FORT} -g -O0 -no-pie -DSTYLE_${style} ${CMAKE_CURRENT_SOURCE_DIR}/programs/fortran_more.F90
                -o ${folder}/trace_fortran_more_${style}
            WORKING_DIRECTORY ${work} DEPENDS programs/fortran_more.F90 VERBATIM)
        list(APPEND made ${folder}/trace_fortran_more_${style})
    endforeach()
    set(${outputs} ${made} PARENT_SCOPE)
endfunction()

# The Python of the system, which is the one that Debian's mpi4py is for.
set(STOPLINE_PYTHON_WITH_MPI "")
execute_process(COMMAND /usr/bin/python3 -c "import mpi4py" RESULT_VARIABLE python_result OUTPUT_QUIET ERROR_QUIET)
if(python_result EQUAL 0)
    set(STOPLINE_PYTHON_WITH_MPI /usr/bin/python3)
else()
    message(STATUS "mpi4py not found (Debian: python3-mpi4py): its tests are left out")
endif()

# stopline_trace_test(<target> DIALECT <name> INCLUDES <folder>... FOLDER <of programs> MPIRUN <launcher> PREFIX <of test names>
#                     [SOURCES <file>...])
function(stopline_trace_test target)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "DIALECT;FOLDER;MPIRUN;PREFIX" "INCLUDES;SOURCES")
    list(JOIN arg_INCLUDES ":" header_dirs)
    string(TOUPPER ${arg_DIALECT} name)
    add_executable(${target} preload/run_test.cpp preload/run_ends_test.cpp preload/run_other_test.cpp preload/run_support.cpp preload/exports_test.cpp
        preload/table_test.cpp ${arg_SOURCES})
    target_include_directories(${target} SYSTEM PRIVATE ${arg_INCLUDES})
    target_compile_definitions(${target} PRIVATE
        STOPLINE_${name}
        STOPLINE_BIN="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}"
        STOPLINE_PROGRAMS="${arg_FOLDER}"
        STOPLINE_TRACE_PROGRAMS="${CMAKE_CURRENT_SOURCE_DIR}/programs"
        STOPLINE_PYTHON_WITH_MPI="${STOPLINE_PYTHON_WITH_MPI}"
        STOPLINE_MPIRUN="${arg_MPIRUN}"
        STOPLINE_PRELOAD="$<TARGET_FILE:stopline_mpi_${arg_DIALECT}>"
        STOPLINE_MPI_HEADER_DIRS="${header_dirs}"
        STOPLINE_EXPECTED="${CMAKE_CURRENT_SOURCE_DIR}/expected")
    target_link_libraries(${target} PRIVATE stopline_trace_reader stopline_warnings stopline_sanitizers
        GTest::gtest GTest::gtest_main)
    add_dependencies(${target} map_run stopline_mpi_${arg_DIALECT})
    stopline_precompile(${target} gtest)
    stopline_group_tests(${target} preload/exports_test.cpp)
    stopline_discover_tests(${target} "${arg_PREFIX}")
endfunction()

set(folder ${CMAKE_BINARY_DIR}/tests/trace)
stopline_trace_programs(${folder} outputs CC ${MPI_C_COMPILER} FORT ${STOPLINE_MPIFORT}
    C ${c_programs} FORTRAN ${fortran_programs})
add_custom_target(trace_programs ALL DEPENDS ${outputs})
stopline_trace_test(tracelib_run_test DIALECT openmpi INCLUDES ${MPI_C_INCLUDE_DIRS} FOLDER ${folder}
    MPIRUN ${STOPLINE_MPIRUN} SOURCES preload/run_languages_test.cpp)
add_dependencies(tracelib_run_test trace_programs)

if(TARGET stopline_mpi_mpich AND STOPLINE_MPICC_MPICH AND STOPLINE_MPIFORT_MPICH AND STOPLINE_MPIRUN_MPICH)
    set(folder ${CMAKE_BINARY_DIR}/tests/trace_mpich)
    stopline_trace_programs(${folder} outputs CC ${STOPLINE_MPICC_MPICH} FORT ${STOPLINE_MPIFORT_MPICH}
        C ${c_programs} mpi4 questions FORTRAN ${fortran_programs})
    add_custom_target(trace_programs_mpich DEPENDS ${outputs})
    stopline_trace_test(tracelib_run_mpich_test DIALECT mpich INCLUDES ${STOPLINE_MPICH_INCLUDE} FOLDER ${folder}
        MPIRUN ${STOPLINE_MPIRUN_MPICH} PREFIX Mpich. SOURCES preload/run_mpi4_test.cpp)
    stopline_for_long_tests(trace_programs_mpich)
else()
    message(STATUS "No MPICH (Debian: mpich, libmpich-dev): its library is not tested")
endif()
