# A past process takes its inputs from the data log, and keeps the state of the live process.
checkpoint_tests(outside openmpi ${MPIRUN_OPENMPI} "all_kinds|alone|fortran|workers|mapped_files|calls_without_wrappers.*")
checkpoint_tests(process openmpi ${MPIRUN_OPENMPI} "signals|signal_from_outside|helpers|callbacks|pid_alone|heap")
checkpoint_tests(kept openmpi ${MPIRUN_OPENMPI}
    "deleted_library|overwritten_library|shared_memory|freed_receive|absolute_addresses|padding.*|history_before.*|fortran_attributes|job_that.*")
checkpoint_tests(semaphores openmpi ${MPIRUN_OPENMPI} "named|multiprocessing")
checkpoint_tests(cycles openmpi ${MPIRUN_OPENMPI} "readings|steps_and_breakpoints")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH AND STOPLINE_MPIFORT_MPICH)
    # Only the cases in which the MPI or its launcher takes part.
    stopline_case_tests(checkpoints outside mpich ${STOPLINE_MPIRUN_MPICH}
        "(all_kinds|alone|fortran|python|redirected_output|mapped_files)[(]" "")
    stopline_case_tests(checkpoints process mpich ${STOPLINE_MPIRUN_MPICH}
        "(signals|helpers|finalize_in_an_exit_handler|callbacks|callbacks_alone|heap)[(]" "")
    stopline_case_tests(checkpoints kept mpich ${STOPLINE_MPIRUN_MPICH}
        "(deleted_library|shared_memory|freed_receive|.*_addresses|padding.*|generalized_request|history_before.*|fortran.*)[(]" "")
endif()
