# What is loaded into the user's program: one module for each MPI implementation, since their mpi.h differ.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
include(find_mpi.cmake)
find_library(STOPLINE_STATIC_ZLIB NAMES libz.a REQUIRED)
enable_language(ASM)
# Before glibc 2.34 these are separate libraries. They must be loaded for us to find the functions that we interpose.
# CMake then adds libstdc++, which must not be loaded into the program.
set(libc_parts -Wl,--no-as-needed,-ldl,-lpthread,-lrt,--as-needed)

# The module carries the script, because replays without a gdb need it too.
file(READ python/conditions.py script)
file(CONFIGURE OUTPUT python_conditions.inc CONTENT "R\"script(@script@)script\"\n" @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS python/conditions.py)

# stopline_preload_module(<dialect> INCLUDES <folder>... TABLES <file>... [SOURCES <file>...] [GENERATES <file>...])
# Adds the target stopline_mpi_<dialect>: libstopline-mpi-<dialect>.so.
function(stopline_preload_module dialect)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "INCLUDES;TABLES;SOURCES;GENERATES")
    set(entries ${CMAKE_CURRENT_BINARY_DIR}/entries_${dialect}.cpp)
    set(trampolines ${CMAKE_CURRENT_BINARY_DIR}/trampolines_${dialect}.S)
    set(local_entries ${CMAKE_CURRENT_BINARY_DIR}/entries_${dialect}_local.cpp)
    file(GLOB local_tables ../format/functions/*.def)
    file(GLOB replay_sources CONFIGURE_DEPENDS checkpoint/*.cpp checks/*.cpp datalog/*.cpp loader/*.cpp python/*.cpp watch/*.cpp)
    list(TRANSFORM arg_TABLES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/../format/)
    add_custom_command(OUTPUT ${entries} ${local_entries} ${trampolines} ${arg_GENERATES}
        COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/generate_entries.py
            ${dialect} ${arg_TABLES} ${entries} ${trampolines}
        DEPENDS generate_entries.py call_specs.py check_specs.py datalog/call.h ${local_tables} ${arg_TABLES}
        VERBATIM)
    set_source_files_properties(${trampolines} PROPERTIES OBJECT_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/trampoline_x86_64.inc)

    set(target stopline_mpi_${dialect})
    string(TOUPPER ${dialect} name)
    add_library(${target} MODULE
        ${entries}
        ${trampolines}
        ${arg_SOURCES}
        ${local_entries}
        ${replay_sources}
        ../format/logs/access_log.cpp
        ../format/trace/block_ring.cpp
        ../format/logs/check_log.cpp
        ../format/codec.cpp
        ../format/logs/data_log.cpp
        ../format/errors.cpp
        ../format/functions.cpp
        ../format/trace/history_drop.cpp
        ../format/history_start.cpp
        ../format/trace/recorder.cpp
        ../format/trace/signatures.cpp
        ../format/data/type_signature.cpp
        ../format/data/wide_hash.cpp
        clock.cpp
        comms.cpp
        comms_jobs.cpp
        ends.cpp
        fatal_end.cpp
        interpose.cpp
        ../files/disk_flag.cpp
        ../files/journal.cpp
        ../files/record_locks.cpp
        ../files/store.cpp
        ../files/system.cpp
        ../files/write_log.cpp
        files/descriptors.cpp
        files/disk_room.cpp
        files/libc_descriptors.cpp
        files/libc_directories.cpp
        files/libc_fortified.cpp
        files/libc_paths.cpp
        files/libc_status.cpp
        files/libc_streams.cpp
        files/listing.cpp
        files/operations.cpp
        files/own_writes.cpp
        files/past.cpp
        files/programs.cpp
        files/stdio_hook.cpp
        files/view.cpp
        inputs/clock_shift.cpp
        inputs/input_call.cpp
        inputs/large_files.cpp
        inputs/libc_channels.cpp
        inputs/libc_lookups.cpp
        inputs/libc_processes.cpp
        inputs/logged_descriptors.cpp
        inputs/processor_times.cpp
        inputs/timed_waits.cpp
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
        loader_events.cpp
        real.cpp
        requests.cpp
        inputs/raw_random.cpp
        inputs/sent.cpp
        inputs/sent_version1.cpp
        segments.cpp
        spawn.cpp
        session.cpp
        inputs/values.cpp
        inputs/values_random.cpp
        inputs/values_sent.cpp
        wrappers/wrappers_collective.cpp
        wrappers/wrappers_init.cpp
        wrappers/wrappers_wait.cpp
        wrappers/wrappers_window.cpp)
    target_include_directories(${target} PRIVATE $<$<COMPILE_LANGUAGE:ASM>:${CMAKE_CURRENT_SOURCE_DIR}> ${CMAKE_CURRENT_BINARY_DIR})
    target_include_directories(${target} SYSTEM PRIVATE ${arg_INCLUDES} ${ZLIB_INCLUDE_DIRS})
    target_compile_definitions(${target} PRIVATE _GNU_SOURCE STOPLINE_DIALECT_${name})
    # It lives in other people's processes: no C++ runtime, nothing visible by accident, no line tables (so that `step`
    # in gdb passes over it) but symbols and unwind information for stacks.
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANGUAGE:CXX>:-O2 -g0 -fno-exceptions -fno-rtti
        -fno-threadsafe-statics -fvisibility=hidden -fno-omit-frame-pointer -fasynchronous-unwind-tables -fno-sanitize=all>)
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANGUAGE:ASM>:-g0>)
    # The module defines libc functions, of which fortified headers have inline versions.
    target_compile_options(${target} PRIVATE -U_FORTIFY_SOURCE)
    # Files with constructors stay alone, because those run in the order of linking.
    set_target_properties(${target} PROPERTIES UNITY_BUILD "${STOPLINE_UNITY_BUILD}" UNITY_BUILD_MODE GROUP)
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>)
    foreach(folder checkpoint checks datalog inputs loader order python watch wrappers)
        get_target_property(unit ${target} SOURCES)
        list(FILTER unit INCLUDE REGEX "(^|/)${folder}/[^/]+\\.cpp$")
        set_source_files_properties(${unit} PROPERTIES UNITY_GROUP ${folder})
    endforeach()
    if(STOPLINE_PRECOMPILED_HEADERS)
        foreach(header algorithm array atomic functional optional span string vector)
            target_precompile_headers(${target} PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<${header}$<ANGLE-R>>")
        endforeach()
        target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fpch-preprocess>)
    endif()
    stopline_link_module(${dialect})
endfunction()

function(stopline_link_module dialect)
    set(target stopline_mpi_${dialect})
    target_link_libraries(${target} PRIVATE stopline_warnings ${STOPLINE_STATIC_ZLIB} ${libc_parts})
    target_link_options(${target} PRIVATE -Wl,--exclude-libs,ALL -Wl,-z,defs -Wl,-z,relro -Wl,-z,now -static-libgcc)
    add_dependencies(${target} stopline-checks)
    set_target_properties(${target} PROPERTIES
        OUTPUT_NAME stopline-mpi-${dialect}
        PREFIX lib
        LINKER_LANGUAGE C)
    install(TARGETS ${target} DESTINATION ${STOPLINE_PRIVATE_DIR})
endfunction()

# Preloaded beside the module when checks are on.
add_library(stopline-checks MODULE runtime_watch.cpp interpose.cpp)
target_compile_options(stopline-checks PRIVATE -O2 -g0 -fno-exceptions -fno-rtti -fvisibility=hidden -fno-sanitize=all)
target_link_libraries(stopline-checks PRIVATE stopline_warnings ${libc_parts})
set_target_properties(stopline-checks PROPERTIES LINKER_LANGUAGE C)
install(TARGETS stopline-checks DESTINATION ${STOPLINE_PRIVATE_DIR})

if(STOPLINE_OPENMPI_INCLUDE)
    stopline_preload_module(openmpi
        INCLUDES ${STOPLINE_OPENMPI_INCLUDE}
        TABLES functions.def functions_mpi4.def
        GENERATES openmpi_mpi4.inc openmpi4.map
        SOURCES ends_openmpi.cpp ends_openmpi_x86_64.S init_openmpi.cpp)
    target_link_options(stopline_mpi_openmpi PRIVATE "-Wl,--version-script=${CMAKE_CURRENT_BINARY_DIR}/openmpi4.map")
    # The same code, with the MPI 4 functions visible.
    add_library(stopline_mpi_openmpi5 MODULE $<TARGET_OBJECTS:stopline_mpi_openmpi>)
    add_dependencies(stopline_mpi_openmpi5 stopline_mpi_openmpi)
    stopline_link_module(openmpi5)
else()
    message(STATUS "Open MPI not found: stopline-add-mpi can add its module later")
endif()

if(STOPLINE_MPICH_INCLUDE)
    stopline_preload_module(mpich
        INCLUDES ${STOPLINE_MPICH_INCLUDE}
        TABLES functions.def functions_mpi4.def
        GENERATES mpich_mpi4.inc
        SOURCES ends_mpich.cpp)
else()
    message(STATUS "MPICH not found: stopline-add-mpi can add its module later")
endif()
