stopline_python_tests(cluster TIMEOUT 400)
set_tests_properties(e2e.cluster.many_ranks PROPERTIES TIMEOUT 1200 RUN_SERIAL ON)
stopline_python_tests(remote TIMEOUT 400 LABELS long)
stopline_python_tests(last_night TIMEOUT 1200)
set_property(TEST e2e.last_night.crash e2e.last_night.hang_at_the_time_limit e2e.last_night.time_limit_of_the_step
    APPEND PROPERTY LABELS flight long)
