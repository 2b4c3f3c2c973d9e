# What is loaded into the user's program: one module for each MPI implementation, since their mpi.h differ.

# The folders from the bottom up, one layer in each line. A folder uses only earlier ones; the test structure.layering
# checks that. Those with a star need mpi.h and are compiled for each module. The others are compiled once.
set(preload_folders
    base
    rank/process rank/python rank/memory rank/mpi*
    logs/values logs/data*
    features/loader features/faults features/files features/watch features/threads* features/inputs*
        features/checkpoint* features/order* features/sent* features/trace* features/checks* features/python*
    entry/stages* entry/wrappers* entry/mpi* entry/libc*)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
include(find_mpi.cmake)
find_library(STOPLINE_STATIC_ZLIB NAMES libz.a REQUIRED)
enable_language(ASM)
# Before glibc 2.34 these are separate libraries. They must be loaded for us to find the functions that we interpose.
# CMake then adds libstdc++, which must not be loaded into the program.
set(libc_parts -Wl,--no-as-needed,-ldl,-lpthread,-lrt,--as-needed)
cmake_path(GET CMAKE_CURRENT_SOURCE_DIR PARENT_PATH tracelib)
set(machine ${tracelib}/machine/${CMAKE_SYSTEM_PROCESSOR})

# The module carries the script, because replays without a gdb need it too.
file(READ features/python/conditions.py script)
file(CONFIGURE OUTPUT python_conditions.inc CONTENT "R\"script(@script@)script\"\n" @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS features/python/conditions.py)

# stopline_preload_unit(<target> <source>...): compiles the sources as one unit.
function(stopline_preload_unit target)
    add_library(${target} OBJECT ${ARGN})
    set_target_properties(${target} PROPERTIES
        POSITION_INDEPENDENT_CODE ON UNITY_BUILD "${STOPLINE_UNITY_BUILD}" UNITY_BUILD_BATCH_SIZE 0)
    target_include_directories(${target} PRIVATE $<$<COMPILE_LANGUAGE:ASM>:${machine}> ${CMAKE_CURRENT_BINARY_DIR})
    target_include_directories(${target} SYSTEM PRIVATE ${ZLIB_INCLUDE_DIRS})
    target_link_libraries(${target} PRIVATE stopline_warnings)
    # It lives in other people's processes: no C++ runtime, nothing visible by accident, no line tables (so that `step`
    # in gdb passes over it) but symbols and unwind information for stacks. It defines libc functions, of which
    # fortified headers have inline versions.
    target_compile_options(${target} PRIVATE -g0 -D_GNU_SOURCE -U_FORTIFY_SOURCE
        $<$<COMPILE_LANGUAGE:CXX>:-O2 -fno-exceptions -fno-rtti -fno-threadsafe-statics -fvisibility=hidden
            -fno-omit-frame-pointer -fasynchronous-unwind-tables -fno-sanitize=all>
        $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage -fpch-preprocess>)
    # A wide load of neighbouring fields has to wait for their narrow stores, and takes more instructions.
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-tree-slp-vectorize>)
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
        # It diverts its own returns, so their addresses must have no signature. See also components.cmake.
        target_compile_options(${target} PRIVATE -mbranch-protection=none -fsigned-char -ffp-contract=off)
    endif()
    if(STOPLINE_PRECOMPILED_HEADERS AND target STREQUAL stopline_preload_format)
        foreach(header algorithm array atomic functional optional span string vector)
            target_precompile_headers(${target} PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<${header}$<ANGLE-R>>")
        endforeach()
    elseif(STOPLINE_PRECOMPILED_HEADERS)
        target_precompile_headers(${target} REUSE_FROM stopline_preload_format)
    endif()
endfunction()

# stopline_preload_folders(<list of targets> <dialect>): adds the units of the folders with a star, or for the dialect
# `common` those of the others. A file whose name ends in a dialect belongs to that one alone.
function(stopline_preload_folders list dialect)
    foreach(entry IN LISTS preload_folders)
        string(REPLACE "*" "" folder ${entry})
        string(COMPARE EQUAL ${folder} ${entry} is_common)
        if((is_common AND dialect STREQUAL common) OR NOT (is_common OR dialect STREQUAL common))
            file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp ${folder}/*.S)
            list(FILTER sources EXCLUDE REGEX "_(openmpi|mpich)\\.[^/]*$")
            file(GLOB own CONFIGURE_DEPENDS ${folder}/*_${dialect}.cpp ${folder}/*_${dialect}.S)
            if(dialect STREQUAL abi AND folder STREQUAL entry/mpi)
                list(APPEND own ${folder}/ends_mpich.cpp) # its names stay hidden unless the library is MPICH's
            endif()
            string(REPLACE "/" "_" target stopline_${dialect}_${folder})
            stopline_preload_unit(${target} ${sources} ${own})
            list(APPEND ${list} ${target})
            set_property(GLOBAL APPEND_STRING PROPERTY STOPLINE_PRELOAD_OBJECTS "${folder};$<TARGET_OBJECTS:${target}>\n")
        endif()
    endforeach()
    set(${list} ${${list}} PARENT_SCOPE)
endfunction()

# stopline_preload_module(<name> <unit>...): adds the target stopline_mpi_<name>, which is libstopline-mpi-<name>.so.
function(stopline_preload_module name)
    set(target stopline_mpi_${name})
    add_library(${target} MODULE)
    target_link_libraries(${target} PRIVATE ${common_units} ${ARGN} ${STOPLINE_STATIC_ZLIB} ${libc_parts})
    target_link_options(${target} PRIVATE -Wl,--exclude-libs,ALL -Wl,-z,defs -Wl,-z,relro -Wl,-z,now -static-libgcc
        -Wl,--strip-debug) # the compiler's own libraries can have debug information
    add_dependencies(${target} stopline-checks)
    set_target_properties(${target} PROPERTIES OUTPUT_NAME stopline-mpi-${name} PREFIX lib LINKER_LANGUAGE C)
    install(TARGETS ${target} DESTINATION ${STOPLINE_PRIVATE_DIR})
endfunction()

# stopline_preload_dialect(<dialect> <generated file>...): adds the module, and sets `units` to its own units.
function(stopline_preload_dialect dialect)
    string(TOUPPER ${dialect} name)
    set(entries ${CMAKE_CURRENT_BINARY_DIR}/entries_${dialect})
    set(generated ${entries}.cpp ${entries}_local.cpp ${entries}_fortran.S)
    file(GLOB_RECURSE inputs entry/mpi/*.py ${tracelib}/format/functions*.def)
    add_custom_command(OUTPUT ${generated} ${entries}_names.cpp ${dialect}/frequent_calls.inc ${ARGN}
        COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/entry/mpi/generate_entries.py ${dialect}
            ${tracelib}/format/functions.def ${tracelib}/format/functions_mpi4.def ${entries}.cpp ${entries}_fortran.S
        DEPENDS ${inputs} rank/mpi/call.h
        VERBATIM)
    add_custom_target(stopline_${dialect}_generated DEPENDS ${generated})
    set(units)
    stopline_preload_folders(units ${dialect})
    foreach(unit IN LISTS units)
        target_include_directories(${unit} SYSTEM PRIVATE ${STOPLINE_${name}_INCLUDE})
        target_include_directories(${unit} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${dialect})
        target_compile_definitions(${unit} PRIVATE STOPLINE_DIALECT_${name})
        add_dependencies(${unit} stopline_${dialect}_generated)
    endforeach()
    target_sources(stopline_${dialect}_logs_data PRIVATE ${entries}_names.cpp)
    target_sources(stopline_${dialect}_entry_mpi PRIVATE ${generated})
    set_property(SOURCE ${generated} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
    stopline_preload_module(${dialect} ${units})
    set(units ${units} PARENT_SCOPE)
endfunction()

# See entry/libc/openmp_words.h.
foreach(part observer order tasks_gnu tasks_llvm teams)
    set_property(SOURCE entry/libc/openmp_${part}.cpp PROPERTY COMPILE_OPTIONS -fno-optimize-sibling-calls)
endforeach()

# The parts of tracelib that the debugger has too, compiled again with the library's options.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${tracelib}/format/*.cpp ${machine}/*.cpp)
stopline_preload_unit(stopline_preload_format ${sources})
set_property(SOURCE ${tracelib}/format/codec.cpp ${machine}/wide_hash.cpp PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
set(sources disk_flag disk_space journal kept_write_log mapped_claims record_locks room_request store system write_log)
list(TRANSFORM sources REPLACE ".+" "${tracelib}/files/\\0.cpp")
stopline_preload_unit(stopline_preload_store ${sources})
set(common_units stopline_preload_format stopline_preload_store)
stopline_preload_folders(common_units common)
string(REPLACE "*" "" folders "${preload_folders}")
set_property(GLOBAL PROPERTY STOPLINE_PRELOAD_FOLDERS ${folders})

# Preloaded beside the module when checks are on. It uses only `base`.
add_library(stopline-checks MODULE runtime_watch/runtime_watch.cpp base/interpose.cpp base/next_allocator.cpp
    base/own_lookup.cpp)
target_compile_options(stopline-checks PRIVATE -O2 -g0 -fno-exceptions -fno-rtti -fvisibility=hidden -fno-sanitize=all)
target_link_libraries(stopline-checks PRIVATE stopline_warnings ${libc_parts})
set_target_properties(stopline-checks PROPERTIES LINKER_LANGUAGE C)
install(TARGETS stopline-checks DESTINATION ${STOPLINE_PRIVATE_DIR})

if(STOPLINE_OPENMPI_INCLUDE)
    stopline_preload_dialect(openmpi openmpi_mpi4.inc openmpi4.map)
    target_link_options(stopline_mpi_openmpi PRIVATE "-Wl,--version-script=${CMAKE_CURRENT_BINARY_DIR}/openmpi4.map")
    stopline_preload_module(openmpi5 ${units}) # the same code, with the MPI 4 functions visible
else()
    message(STATUS "Open MPI not found: stopline-add-mpi can add its module later")
endif()

if(STOPLINE_MPICH_INCLUDE)
    stopline_preload_dialect(mpich mpich_mpi4.inc)
else()
    message(STATUS "MPICH not found: stopline-add-mpi can add its module later")
endif()

if(STOPLINE_ABI_INCLUDE)
    stopline_preload_dialect(abi)
endif()
