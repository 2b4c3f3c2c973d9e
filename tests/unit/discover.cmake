# cmake -D PROGRAM=<GoogleTest executable> -D OUTPUT=<file> -D PREFIX=<text> -P discover.cmake
# Writes the executable's tests as a CTest file. A test's labels are the folders of its source file below tests/.
execute_process(COMMAND ${PROGRAM} --gtest_list_tests --gtest_output=xml:${OUTPUT}.xml
    OUTPUT_QUIET TIMEOUT 120 COMMAND_ERROR_IS_FATAL ANY)
file(READ ${OUTPUT}.xml listing)
string(REGEX MATCHALL "<test(suite|case) name=\"[^\"]+| file=\"[^\"]+" fields "${listing}")
set(script)
foreach(field IN LISTS fields)
    if(field MATCHES "^<testsuite name=\"(.+)")
        set(suite ${CMAKE_MATCH_1})
    elseif(field MATCHES "^<testcase name=\"(.+)")
        set(name ${suite}.${CMAKE_MATCH_1})
    else()
        string(REGEX REPLACE ".*tests/(.+)/[^/]+$" "\\1" folders "${field}")
        string(REPLACE / ";" labels "${folders}")
        string(APPEND script "add_test(${PREFIX}${name} \"${PROGRAM}\" --gtest_filter=${name})\n"
            "set_tests_properties(${PREFIX}${name} PROPERTIES TIMEOUT 300 LABELS \"${labels}\"\n"
            "    SKIP_REGULAR_EXPRESSION \"  SKIPPED \")\n"
            "stopline_mark_long(${PREFIX}${name})\n")
    endif()
endforeach()
file(WRITE ${OUTPUT} "${script}")
