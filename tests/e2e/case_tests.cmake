include_guard(GLOBAL)

# The test_* methods of <topic>_test.py that `all` matches. Those that `quick` does not match are labelled long.
function(stopline_case_tests label topic mpi launcher all quick)
    set(script ${CMAKE_CURRENT_SOURCE_DIR}/${topic}_test.py)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
    file(STRINGS ${script} methods REGEX "^    def test_(${all})")
    list(TRANSFORM methods REPLACE "^    def test_([a-z0-9_]+).*" "\\1")
    foreach(method IN LISTS methods)
        set(name e2e.${topic}.${mpi}.${method})
        add_test(NAME ${name} COMMAND Python3::Interpreter -B ${script} Tests.test_${method})
        set_tests_properties(${name} PROPERTIES LABELS "e2e;${label}" TIMEOUT 600 SKIP_REGULAR_EXPRESSION "skipped=1"
            ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_MPI=${mpi};TEST_LAUNCHER=${launcher}")
        if(NOT method MATCHES "^(${quick})$")
            set_tests_properties(${name} PROPERTIES LABELS "${label};long" TIMEOUT 3600)
        endif()
    endforeach()
endfunction()
