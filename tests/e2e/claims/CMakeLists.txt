# Missing data is never proof: a negative answer says how much was examined.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(claims claims openmpi ${MPIRUN_OPENMPI} .
    "code_before_init|opened_run|re_execution|forgotten_wait|early_window_read|other_iteration|without_seeker")
stopline_case_tests(claims leads openmpi ${MPIRUN_OPENMPI} . "")
stopline_case_tests(claims removed_data openmpi ${MPIRUN_OPENMPI} . "")
