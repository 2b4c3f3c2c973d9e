find_package(Python3 REQUIRED COMPONENTS Interpreter)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES
    ${CMAKE_CURRENT_SOURCE_DIR}/mpi_env.cmake ${CMAKE_CURRENT_SOURCE_DIR}/long.cmake)

# Many programs are linked, each with most of the libraries: gold takes half the time.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold STOPLINE_HAS_GOLD)
if(STOPLINE_HAS_GOLD AND NOT STOPLINE_SANITIZE)
    string(APPEND CMAKE_EXE_LINKER_FLAGS " -fuse-ld=gold")
endif()

include(long_targets.cmake)
add_subdirectory(programs)
add_subdirectory(suite)
add_subdirectory(bench EXCLUDE_FROM_ALL) # `ninja tests/bench/all` builds them

# Test code runs briefly, so optimising it would cost more time than it saves.
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-O0>)
stopline_header_set(gtest HEADERS ${STOPLINE_CORE_HEADERS} <random> <gtest/gtest.h>
    LIBRARIES GTest::gtest Qt6::Core stopline_qt)

# Qt Test's other definitions name the folder of each test, which a shared precompiled header forbids.
find_package(Qt6 6.4 REQUIRED COMPONENTS Test)
set_target_properties(Qt6::Test PROPERTIES INTERFACE_COMPILE_DEFINITIONS QT_TESTLIB_LIB)

add_library(stopline_test_main OBJECT unit/main.cpp)
stopline_precompile(stopline_test_main gtest)

# Registers the tests of a GoogleTest executable, with a prefix before their names.
function(stopline_discover_tests target prefix)
    set(list ${CMAKE_CURRENT_BINARY_DIR}/${target}_list.cmake)
    add_custom_command(TARGET ${target} POST_BUILD BYPRODUCTS ${list} VERBATIM
        COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:${target}> -D OUTPUT=${list} -D PREFIX=${prefix}
            -P ${PROJECT_SOURCE_DIR}/tests/unit/discover.cmake)
    file(WRITE ${list}.include "include(\"${list}\" OPTIONAL)\n")
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${list}.include)
endfunction()

# stopline_group_tests(<target> [<file>...])
# Compiles the target's *_test.cpp files as one unit per folder. The given files stay alone, because their file-local
# names clash with another file's.
function(stopline_group_tests target)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${STOPLINE_UNITY_BUILD} UNITY_BUILD_MODE GROUP)
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    get_target_property(sources ${target} SOURCES)
    foreach(source IN LISTS sources)
        if(source MATCHES "(([^/]+)/[^/]+_test[.]cpp)$" AND NOT CMAKE_MATCH_1 IN_LIST ARGN)
            set_property(SOURCE ${source} PROPERTY UNITY_GROUP ${CMAKE_MATCH_2})
        endif()
    endforeach()
endfunction()

# stopline_unit_tests(<target> FOLDERS <folder>... [PREFIX <of test names>] [SOURCES <file>...] LIBRARIES <target>...
#                     [ALONE <file>...])
# Links the *_test.cpp files of the folders into one executable.
function(stopline_unit_tests target)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "PREFIX" "FOLDERS;SOURCES;LIBRARIES;ALONE")
    list(TRANSFORM arg_FOLDERS APPEND /*_test.cpp)
    file(GLOB sources CONFIGURE_DEPENDS ${arg_FOLDERS})
    add_executable(${target} ${sources} ${arg_SOURCES})
    target_link_libraries(${target} PRIVATE stopline_test_main ${arg_LIBRARIES})
    stopline_precompile(${target} gtest)
    stopline_group_tests(${target} ${arg_ALONE})
    stopline_discover_tests(${target} "${arg_PREFIX}")
endfunction()

foreach(folder unit/tracelib unit/gdbmi unit/replay unit/viewer unit/app unit/python fuzz gui e2e recordings structure labels)
    add_subdirectory(${folder})
endforeach()
