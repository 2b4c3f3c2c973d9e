add_subdirectory(programs)
add_subdirectory(suite)
add_subdirectory(bench)

# Test code runs briefly, so optimising it would cost more time than it saves.
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-O0>)
stopline_header_set(gtest HEADERS ${STOPLINE_CORE_HEADERS} <random> <gtest/gtest.h>
    LIBRARIES GTest::gtest Qt6::Core stopline_qt)

# stopline_unit_tests(<target> FOLDERS <folder>... LABELS <label>... [PREFIX <of test names>] [SOURCES <file>...]
#                     LIBRARIES <target>...)
# Links the *_test.cpp files of the folders into one executable.
function(stopline_unit_tests target)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "PREFIX" "FOLDERS;LABELS;SOURCES;LIBRARIES")
    list(TRANSFORM arg_FOLDERS APPEND /*_test.cpp)
    file(GLOB sources CONFIGURE_DEPENDS ${arg_FOLDERS})
    add_executable(${target} ${sources} ${arg_SOURCES} ${PROJECT_SOURCE_DIR}/tests/unit/main.cpp)
    target_link_libraries(${target} PRIVATE ${arg_LIBRARIES})
    stopline_precompile(${target} gtest)
    gtest_discover_tests(${target} DISCOVERY_TIMEOUT 60 TEST_PREFIX "${arg_PREFIX}" PROPERTIES TIMEOUT 300)
endfunction()

foreach(folder unit/tracelib unit/gdbmi unit/replay unit/viewer gui e2e)
    add_subdirectory(${folder})
endforeach()
