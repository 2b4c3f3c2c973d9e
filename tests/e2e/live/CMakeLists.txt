# The live job runs as it does without Stopline.
include(../case_tests.cmake)
stopline_case_tests(live libc openmpi ${MPIRUN_OPENMPI} .
    "random_calls|record_locks|closing_releases_flock|small_stack|clock_in_a_signal_handler|timed_wait")
stopline_case_tests(live room openmpi ${MPIRUN_OPENMPI} .
    "log_yields_to_a_stream|journal_yields|file_size_limit|copied_store_publishes_nothing")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(live libc mpich ${STOPLINE_MPIRUN_MPICH} "random_calls[(]" "")
    stopline_case_tests(live room mpich ${STOPLINE_MPIRUN_MPICH} "killed_recorder" "killed_recorder_leaves_no_store")
endif()
