# Each answer names the statement that ran, and has no false doubt.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(true_lines true_lines openmpi ${MPIRUN_OPENMPI} .
    "spill|first_line|copied_guard|last_call|end_of_loop|crash_after_call|uncompiled_assignment")

stopline_window_test(true_lines_window_test window_test.cpp ../daily/laptop_window.h)
target_compile_definitions(true_lines_window_test PRIVATE SOURCES="${CMAKE_CURRENT_SOURCE_DIR}/programs")
stopline_for_long_tests(true_lines_window_test)
add_test(NAME e2e.true_lines.window COMMAND true_lines_window_test)
set_tests_properties(e2e.true_lines.window PROPERTIES LABELS "true_lines;long" TIMEOUT 600
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto;FONTCONFIG_FILE=${PROJECT_SOURCE_DIR}/tests/gui/fonts.conf")
