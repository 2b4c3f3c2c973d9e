# From a symptom to its cause. The tests compile their programs, since most of them edit the source.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(explain reference openmpi ${MPIRUN_OPENMPI} .
    "result_with_unit|harmless_change_first|readings_and_unread_bytes|mean_of_ranks|thread_pool")
stopline_case_tests(explain inputs openmpi ${MPIRUN_OPENMPI} . "untidy_text_gives_the_same_lines|changed_result|overflowed_size")
stopline_case_tests(explain second_jobs openmpi ${MPIRUN_OPENMPI} . files_stay)
stopline_case_tests(explain containment openmpi ${MPIRUN_OPENMPI} . ".*")
stopline_case_tests(explain pipeline openmpi ${MPIRUN_OPENMPI} . "static_helper|re_execution_warns_once")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(explain second_jobs mpich ${STOPLINE_MPIRUN_MPICH} files_stay "")
    stopline_case_tests(explain pipeline mpich ${STOPLINE_MPIRUN_MPICH} "static_helper|each_job" "")
endif()
add_executable(without_seccomp ../without_ptrace.c)
target_compile_definitions(without_seccomp PRIVATE FORBIDDEN_CALL=SYS_seccomp)
if(FILES_HDF5_WORKS AND FILES_NETCDF_WORKS)
    stopline_case_tests(explain output_files openmpi ${MPIRUN_OPENMPI} . "wrong_only_in_file|folder")
    stopline_case_tests(explain file_reader openmpi ${MPIRUN_OPENMPI} . "given_types|bytes_without_a_type|nan_in_another_order_or_place|layouts|damage")
    stopline_case_tests(explain evidence openmpi ${MPIRUN_OPENMPI} .
        "clean_summary|intended_infinity|every_symptom|equal_timer_is_no_restart|integers_stay_undecided|doubt_about_a_line")
    stopline_case_tests(explain file_changes openmpi ${MPIRUN_OPENMPI} . "one_changed_value|wrong_field|rounding")
    add_executable(compare_files compare_files.cpp)
    target_link_libraries(compare_files PRIVATE stopline_explain_results stopline_warnings stopline_sanitizers)
    if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
        stopline_case_tests(explain output_files mpich ${STOPLINE_MPIRUN_MPICH} views "")
    endif()
endif()

# The default tests have each symptom once, and the correct program.
stopline_case_tests(explain explain openmpi ${MPIRUN_OPENMPI} .
    "correct_program|unfinished_line|stale_ghost|overwritten_pointer|too_few_messages|nan_from_quotient|wrong_type|loop_without_calls|number_without_defect")
stopline_case_tests(explain chains openmpi ${MPIRUN_OPENMPI} . "running_maximum|lines_of_files|good_run_optimised")
stopline_case_tests(explain growth openmpi ${MPIRUN_OPENMPI} . "late_growth|fill_value_behind_a_tail_call")
stopline_case_tests(explain answers openmpi ${MPIRUN_OPENMPI} . "stop_text_without_checkpoints|python_loop|caught_exception")
stopline_case_tests(explain dependences openmpi ${MPIRUN_OPENMPI} . "two_faces_share_a_tag|loop_leaves_out_a_row")
stopline_case_tests(explain ties openmpi ${MPIRUN_OPENMPI} . "coupled_programs|unwinding")
