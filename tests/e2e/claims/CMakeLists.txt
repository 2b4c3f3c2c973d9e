# Missing data is never proof: a negative answer says how much was examined.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(claims claims openmpi ${MPIRUN_OPENMPI} .
    "code_before_init|opened_run|re_execution|forgotten_wait|early_window_read|other_iteration|verbs_of_places|late_pause_is_no_deadlock")
stopline_case_tests(claims leads openmpi ${MPIRUN_OPENMPI} . "")
stopline_case_tests(claims removed_data openmpi ${MPIRUN_OPENMPI} . "")
stopline_case_tests(claims no_seeker openmpi ${MPIRUN_OPENMPI} . "session")

stopline_window_test(no_seeker_window_test no_seeker_window_test.cpp)
target_compile_definitions(no_seeker_window_test PRIVATE
    CRASHED_RUN="${PROJECT_SOURCE_DIR}/tests/recordings/format1-checks2/places.stopline")
add_test(NAME e2e.no_seeker.window COMMAND no_seeker_window_test)
set_tests_properties(e2e.no_seeker.window PROPERTIES LABELS "e2e;claims" ENVIRONMENT QT_QPA_PLATFORM=offscreen)
