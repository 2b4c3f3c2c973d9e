# Time steps, and the daily loop of edit, rebuild and compare.
include(../case_tests.cmake)
stopline_case_tests(daily daily openmpi ${MPIRUN_OPENMPI} .
    "time_steps|setup_and_blocks|length_of_a_pointer|saved_run_as_reference|breakpoints_follow")
stopline_case_tests(daily reading openmpi ${MPIRUN_OPENMPI} . global_bounds)

foreach(part window source)
    stopline_window_test(daily_${part}_test ${part}_test.cpp laptop_window.h)
    target_compile_definitions(daily_${part}_test PRIVATE SOURCES="${CMAKE_CURRENT_SOURCE_DIR}/programs"
        DEMO="${CMAKE_BINARY_DIR}/demo/rows")
endforeach()
add_test(NAME e2e.daily.source COMMAND daily_source_test showsTheCall:c outlinesPython
    aMatrixShowsItsElementsAndOpensAsAPicture)
add_test(NAME e2e.daily.source_in_full COMMAND daily_source_test)
add_test(NAME e2e.daily.basic_uses COMMAND daily_window_test fourBasicUses keysAddUp)
add_test(NAME e2e.daily.window COMMAND daily_window_test stepsThroughTime theMouseNamesElementsAndCallsNothing coloursFreeFormByItsText
    theHoverOpens textsKeepTheirContent findsFunctionsByName findsTypeBoundProcedures)
add_test(NAME e2e.daily.window_faults COMMAND daily_window_test anMpiErrorHasABanner showsTheRunningBuild aSavedRunKeepsItsStory
    anUnchangedRunIsTheSame arraysKeepTheirShape comparesAFailedRun showsABlowUp leadsHaveSixDigits longNamesLoseTheirClass panelsFollowAMove
    printedOutputIsNotDimmed anInterruptedSearchShowsNoOtherSteps aLongRunHasItsOwnNumbers theBannerNamesARace survivesRandomKeys)
add_test(NAME e2e.daily.window_by_mouse COMMAND daily_window_test reachesTheBrokenLine)
set_tests_properties(e2e.daily.basic_uses e2e.daily.window e2e.daily.window_faults e2e.daily.window_by_mouse
    e2e.daily.source e2e.daily.source_in_full PROPERTIES
    LABELS "e2e;daily" TIMEOUT 600 ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto;QTEST_FUNCTION_TIMEOUT=600000;FONTCONFIG_FILE=${PROJECT_SOURCE_DIR}/tests/gui/fonts.conf")
set_tests_properties(e2e.daily.window_faults e2e.daily.window_by_mouse e2e.daily.source_in_full PROPERTIES LABELS "daily;long")
