# What is loaded into the user's program: one module for each MPI implementation, since their mpi.h differ.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_program(MPI_C_COMPILER NAMES mpicc.openmpi mpicc) # with several MPIs installed, mpicc may be another one's
find_package(MPI REQUIRED COMPONENTS C)
find_library(STOPLINE_STATIC_ZLIB NAMES libz.a REQUIRED)
enable_language(ASM)

# stopline_preload_module(<dialect> INCLUDES <folder>... TABLES <file>... [SOURCES <file>...])
# Adds the target stopline_mpi_<dialect>: libstopline-mpi-<dialect>.so.
function(stopline_preload_module dialect)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "INCLUDES;TABLES;SOURCES")
    set(entries ${CMAKE_CURRENT_BINARY_DIR}/entries_${dialect}.cpp)
    set(trampolines ${CMAKE_CURRENT_BINARY_DIR}/trampolines_${dialect}.S)
    list(TRANSFORM arg_TABLES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/../format/)
    add_custom_command(OUTPUT ${entries} ${trampolines}
        COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/generate_entries.py
            ${dialect} ${arg_TABLES} ${entries} ${trampolines}
        DEPENDS generate_entries.py ${arg_TABLES}
        VERBATIM)
    set_source_files_properties(${trampolines} PROPERTIES OBJECT_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/trampoline_x86_64.inc)

    set(target stopline_mpi_${dialect})
    string(TOUPPER ${dialect} name)
    add_library(${target} MODULE
        ${entries}
        ${trampolines}
        ${arg_SOURCES}
        ../format/block_ring.cpp
        ../format/codec.cpp
        ../format/errors.cpp
        ../format/functions.cpp
        ../format/history_drop.cpp
        ../format/history_start.cpp
        ../format/recorder.cpp
        ../format/signatures.cpp
        clock.cpp
        comms.cpp
        comms_jobs.cpp
        ends.cpp
        order/controls.cpp
        order/forced.cpp
        order/forced_receives.cpp
        fortran.cpp
        frame.cpp
        freed.cpp
        inputs/heap.cpp
        hold.cpp
        order/jitter.cpp
        order/marked.cpp
        order/online.cpp
        order/online_check.cpp
        order/online_collectives.cpp
        order/online_match.cpp
        real.cpp
        requests.cpp
        inputs/sent.cpp
        spawn.cpp
        session.cpp
        inputs/values.cpp
        inputs/values_random.cpp
        inputs/values_sent.cpp
        wrappers/wrappers_collective.cpp
        wrappers/wrappers_init.cpp
        wrappers/wrappers_wait.cpp
        wrappers/wrappers_window.cpp)
    target_include_directories(${target} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
    target_include_directories(${target} SYSTEM PRIVATE ${arg_INCLUDES} ${ZLIB_INCLUDE_DIRS})
    target_compile_definitions(${target} PRIVATE _GNU_SOURCE STOPLINE_DIALECT_${name})
    # It lives in other people's processes: no C++ runtime, nothing visible by accident, no line tables (so that `step`
    # in gdb passes over it) but symbols and unwind information for stacks.
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANGUAGE:CXX>:-O2 -g0 -fno-exceptions -fno-rtti
        -fno-threadsafe-statics -fvisibility=hidden -fno-omit-frame-pointer -fasynchronous-unwind-tables -fno-sanitize=all>)
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANGUAGE:ASM>:-g0>)
    target_link_libraries(${target} PRIVATE stopline_warnings ${STOPLINE_STATIC_ZLIB})
    target_link_options(${target} PRIVATE -Wl,--exclude-libs,ALL -Wl,-z,defs -Wl,-z,relro)
    set_target_properties(${target} PROPERTIES
        OUTPUT_NAME stopline-mpi-${dialect}
        PREFIX lib
        LINKER_LANGUAGE C)
endfunction()

stopline_preload_module(openmpi
    INCLUDES ${MPI_C_INCLUDE_DIRS}
    TABLES functions.def
    SOURCES ends_openmpi.cpp ends_openmpi_x86_64.S init_openmpi.cpp)

include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
if(STOPLINE_MPICH_INCLUDE)
    stopline_preload_module(mpich
        INCLUDES ${STOPLINE_MPICH_INCLUDE}
        TABLES functions.def functions_mpi4.def
        SOURCES ends_mpich.cpp)
else()
    message(STATUS "MPICH's mpi.h not found (Debian: libmpich-dev): programs that are linked to MPICH cannot be recorded")
endif()
