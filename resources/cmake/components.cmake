# One source folder is one static library. See resources/docs/internals/folders.md for the folder map.
include_guard(GLOBAL)

option(STOPLINE_PRECOMPILED_HEADERS "Precompile the headers of Qt and of the standard library" ON)
option(STOPLINE_UNITY_BUILD "Compile each folder as one translation unit" ON)
option(STOPLINE_LARGE_UNITS "Compile several folders as one unit: a faster first build, and slower rebuilds" OFF)

if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
    # Both processors must compute the same from a recording. Unfused arithmetic and a signed char are those of x86-64.
    add_compile_options(-fsigned-char -ffp-contract=off $<$<CXX_COMPILER_ID:GNU>:-Wno-psabi>)
endif()

# stopline_header_set(<name> HEADERS <header>... [LIBRARIES <target>...])
# Precompiles headers once for all targets that call stopline_precompile(<target> <name>).
# A release build also gets the set <name>_light, with less optimisation: GCC needs the same level for a header and its users.
function(stopline_header_set name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "HEADERS;LIBRARIES")
    add_library(stopline_headers_${name} INTERFACE)
    if(name MATCHES "_light$")
        # Without tail calls, each Task that ends at once would leave frames on the stack of a loop over the ranks.
        target_compile_options(stopline_headers_${name} INTERFACE $<IF:$<STREQUAL:${name},standard_light>,-O1,-Og>
            -foptimize-sibling-calls)
    elseif(CMAKE_BUILD_TYPE STREQUAL Release)
        stopline_header_set(${name}_light ${ARGN})
    endif()
    target_link_libraries(stopline_headers_${name} INTERFACE ${arg_LIBRARIES} stopline_warnings stopline_sanitizers)
    # GCC otherwise collects its garbage from 128 MB on, many times in each unit.
    target_compile_options(stopline_headers_${name} INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=600000>)
    if(NOT STOPLINE_PRECOMPILED_HEADERS)
        return()
    endif()
    # ccache needs -fpch-preprocess. Executables default to -fPIE, which GCC rejects with a header built for -fPIC.
    target_compile_options(stopline_headers_${name} INTERFACE -fPIC $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cpp CONTENT "")
    add_library(stopline_pch_${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cpp)
    target_link_libraries(stopline_pch_${name} PRIVATE stopline_headers_${name})
    target_precompile_headers(stopline_pch_${name} PRIVATE ${arg_HEADERS})
endfunction()

function(stopline_precompile target name)
    target_link_libraries(${target} PRIVATE stopline_headers_${name})
    if(STOPLINE_PRECOMPILED_HEADERS)
        target_precompile_headers(${target} REUSE_FROM stopline_pch_${name})
    endif()
endfunction()

# stopline_compile_apart(<target> <folder> <list of subfolders> <source>...)
# Makes a unit of each subfolder, and one of the remaining sources. `a|b` is one unit of two subfolders.
function(stopline_compile_apart target folder subfolders)
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    set_property(SOURCE ${ARGN} PROPERTY UNITY_GROUP rest)
    foreach(subfolder IN LISTS subfolders)
        set(apart ${ARGN})
        list(FILTER apart INCLUDE REGEX "/${folder}/(${subfolder})/[^/]+$")
        string(MAKE_C_IDENTIFIER ${subfolder} unit)
        set_property(SOURCE ${apart} PROPERTY UNITY_GROUP ${unit})
    endforeach()
endfunction()

# stopline_component(<target> <folder> [QT core|widgets] [USES <target>...] [PRIVATE <target>...] [ALONE <file>...]
#                    [GROUPED [APART <subfolder>...] [EXCEPT <subfolder>...]])
# Builds every source file of the folder and of its subfolder for this processor, or with GROUPED of all its subfolders.
# USES names the components whose headers the folder may include.
# ALONE names files that stay out of the unity build, because their file-local names clash with another file's.
# APART names subfolders that are each compiled as a unit of their own. Nothing is inlined between units.
# EXCEPT names subfolders that are components of their own.
function(stopline_component target folder)
    cmake_parse_arguments(PARSE_ARGV 2 arg "GROUPED" "QT" "USES;PRIVATE;ALONE;APART;EXCEPT")
    set(patterns ${folder}/*.cpp ${folder}/*.h)
    if(arg_GROUPED)
        list(APPEND patterns ${folder}/*/*.cpp ${folder}/*/*.h)
    else()
        list(APPEND patterns ${folder}/${STOPLINE_PROCESSOR}/*)
    endif()
    file(GLOB sources CONFIGURE_DEPENDS ${patterns})
    foreach(subfolder IN LISTS arg_EXCEPT)
        list(FILTER sources EXCLUDE REGEX "/${folder}/${subfolder}/[^/]+$")
    endforeach()
    add_library(${target} STATIC ${sources})
    target_link_libraries(${target} PUBLIC ${arg_USES} PRIVATE ${arg_PRIVATE} stopline_warnings stopline_sanitizers)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${STOPLINE_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 0)
    if(arg_APART)
        stopline_compile_apart(${target} ${folder} "${arg_APART}" ${sources} ${CMAKE_CURRENT_BINARY_DIR}/${target}_moc.cpp)
    endif()
    # GCC takes the files of a unity build for headers, where a member of a file-local type would be a mistake.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    list(TRANSFORM arg_ALONE PREPEND ${folder}/)
    set_property(SOURCE ${arg_ALONE} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
    # These folders mostly wait for the user or for gdb, and -Og builds them fastest.
    if(TARGET stopline_headers_${arg_QT}_light AND path MATCHES "^(app|gdbmi/(gdb|base/tasks)|replay/(debugger|model/(coverage|describe|output|recording/export|source_versions)|analyses/(assembly|checks|comparison/differences|explain|session)))(/|$)"
        AND NOT path MATCHES "^replay/(debugger/(link|session/inspect)|analyses/explain/results)$")
        string(APPEND arg_QT _light)
    elseif(TARGET stopline_headers_standard_light AND path MATCHES "^(gdbmi/(base/process$|debuginfo)|replay/(protocol|agent)|replay/seeker/[a-z]+/(bounds|debug_build|description|dispatch|experiment|expression|flow|lines|names|origins|path|peek|probe|process_state|registers|search))")
        stopline_precompile(${target} standard_light) # their time goes to ptrace, libdw and Zydis
    elseif(NOT arg_QT AND path MATCHES "^(gdbmi|replay)/")
        stopline_precompile(${target} standard)
    endif()
    if(arg_QT)
        list(FILTER sources INCLUDE REGEX "\\.h$")
        set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/moc.cmake)
        add_custom_command(OUTPUT ${target}_moc.cpp DEPENDS ${script} ${sources} VERBATIM
            COMMAND ${CMAKE_COMMAND} -D MOC=$<TARGET_FILE:Qt6::moc> "-DHEADERS=${sources}" -D OUTPUT=${target}_moc.cpp -P ${script})
        # Without a target of its own, moc would wait for all used libraries, and the units would compile one by one.
        add_custom_target(${target}_moc DEPENDS ${target}_moc.cpp)
        add_dependencies(${target} ${target}_moc)
        target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${target}_moc.cpp)
        target_link_libraries(${target} PUBLIC Qt6::Core)
        stopline_precompile(${target} ${arg_QT})
    endif()
    # The layering test reads these declarations.
    list(JOIN arg_USES " " uses)
    set_property(GLOBAL APPEND_STRING PROPERTY STOPLINE_COMPONENTS "${target} ${path} ${uses}\n")
endfunction()

# stopline_library_name(<name> <target>...): one name for linking several components.
function(stopline_library_name name)
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARGN})
endfunction()

# stopline_join_units(<target> [<target>...])
# With STOPLINE_LARGE_UNITS, the first component compiles the sources of all of them as one unit, so their common headers
# and templates are compiled once. The others become empty libraries that link it. Call this after their last change.
function(stopline_join_units first)
    if(NOT (STOPLINE_LARGE_UNITS AND STOPLINE_UNITY_BUILD))
        return()
    endif()
    set_target_properties(${first} PROPERTIES UNITY_BUILD_MODE BATCH UNITY_BUILD_BATCH_SIZE 0)
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/joined.c CONTENT "extern int compiled_elsewhere;\n")
    foreach(other IN LISTS ARGN)
        foreach(property SOURCES INCLUDE_DIRECTORIES COMPILE_DEFINITIONS COMPILE_OPTIONS)
            get_property(values TARGET ${other} PROPERTY ${property})
            set_property(TARGET ${first} APPEND PROPERTY ${property} ${values})
        endforeach()
        get_property(libraries TARGET ${other} PROPERTY LINK_LIBRARIES)
        list(REMOVE_ITEM libraries ${ARGV})
        target_link_libraries(${first} PRIVATE ${libraries})
        target_link_libraries(${other} INTERFACE ${first})
        set_target_properties(${other} PROPERTIES SOURCES ${CMAKE_BINARY_DIR}/joined.c COMPILE_OPTIONS ""
            UNITY_BUILD OFF DISABLE_PRECOMPILE_HEADERS ON)
    endforeach()
endfunction()
