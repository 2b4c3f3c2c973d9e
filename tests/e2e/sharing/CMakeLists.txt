# Jobs that scripts start, saved runs, and what a flight recording keeps. The tests compile their own programs, because
# many of them rebuild one.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(sharing each_job openmpi ${MPIRUN_OPENMPI} .
    "script_is_recognised|merged_report|make_keeps_.*|script_ends_.*|loop_keeps_its_pipe|older_libraries|own_sanitizer_options|job_runs_where_.*")
stopline_case_tests(sharing report_files openmpi ${MPIRUN_OPENMPI} . "explain_on_a_full_disk|sources_stay")
stopline_case_tests(sharing consent openmpi ${MPIRUN_OPENMPI} . "terminal_refuses|notice_of_a_reference")
stopline_case_tests(sharing hangup openmpi ${MPIRUN_OPENMPI} . "script_stops_at_sigterm|prompt_saves_and_offers")
stopline_case_tests(sharing save openmpi ${MPIRUN_OPENMPI} . "bookmark_after_a_rebuild|refusals")
stopline_case_tests(flight ends openmpi ${MPIRUN_OPENMPI} . "crash_is_named|first_nan")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(sharing each_job mpich ${STOPLINE_MPIRUN_MPICH} "merged_report|record" "")
    stopline_case_tests(sharing hangup mpich ${STOPLINE_MPIRUN_MPICH} "prompt_saves_and_offers" "")
    stopline_case_tests(sharing save mpich ${STOPLINE_MPIRUN_MPICH} "bookmark_after_a_rebuild" "")
    stopline_case_tests(flight ends mpich ${STOPLINE_MPIRUN_MPICH} "crash_is_named|first_nan|endless_loop" "")
endif()
