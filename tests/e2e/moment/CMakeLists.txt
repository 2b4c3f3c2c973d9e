# The first screen, the demos, and the one moment that the window shows.
include(../case_tests.cmake)
stopline_case_tests(moment guide openmpi ${MPIRUN_OPENMPI} . "demo|demo_errors|help")

stopline_window_test(moment_window_test window_test.cpp ../daily/laptop_window.h)
target_compile_definitions(moment_window_test PRIVATE SOURCES="${CMAKE_CURRENT_SOURCE_DIR}/programs"
    DEMOS="${CMAKE_BINARY_DIR}/demo" STOPLINE="$<TARGET_FILE:stopline>")
add_test(NAME e2e.moment.window COMMAND moment_window_test theTutorialWorks theDemoShowsItsBug theSliderKeepsTheLine
    valuesLeadToTheirIteration printsFollowAnAssignment aChangedValueSaysSo optimisedCountsAreNotCompared)
add_test(NAME e2e.moment.window_in_full COMMAND moment_window_test)
set_tests_properties(e2e.moment.window e2e.moment.window_in_full PROPERTIES LABELS "e2e;moment" TIMEOUT 600
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto;FONTCONFIG_FILE=${PROJECT_SOURCE_DIR}/tests/gui/fonts.conf")
set_tests_properties(e2e.moment.window_in_full PROPERTIES LABELS "moment;long")
