# Each test_* method of <name>_test.py is one test.
function(stopline_python_tests name)
    set(script ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
    file(STRINGS ${script} methods REGEX "^    def test_")
    list(TRANSFORM methods REPLACE "^    def test_([a-z0-9_]+).*" "\\1")
    foreach(method IN LISTS methods)
        add_test(NAME e2e.${name}.${method} COMMAND Python3::Interpreter ${script} Tests.test_${method})
        set_tests_properties(e2e.${name}.${method} PROPERTIES LABELS "e2e;install" SKIP_RETURN_CODE 77
            ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};${root_environment}" ${ARGN})
    endforeach()
endfunction()

stopline_python_tests(install TIMEOUT 300)
stopline_python_tests(toolchain TIMEOUT 3600 RESOURCE_LOCK toolchains LABELS long)
