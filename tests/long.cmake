include(${CMAKE_CURRENT_LIST_DIR}/quick.cmake)

# Repetitions of what other tests cover. They get the label `long`, and run under `tests/run --long` only.
set(STOPLINE_REPETITIONS
    # The second MPI.
    "^Mpich[.]" "^e2e.mpich[.]"
    # The other replay modes.
    "^e2e[.].*[.]tag"
    # Transports, sizes and variants.
    "^e2e.(story|frontiers.large|gives_up|cut|overwrite|byaddress|kill|bad.never_started)[.]"
    "^e2e.(particles|search|table|racing_replay.threads)$"
    "^e2e.record.(races_seeds|races_replayed|races_limits|random|terminate|kill_mpirun|until_fail_well|again_(input|data|seeds))$"
    "^e2e.again.(pids|killed|differs|data|seeds)$" "^e2e.(racing_choice|racing_replay|racing_travel|random_points)$"
    "^Ranks/Kill[.].*/Stopped$"
    "^RacesOracle.(SynchronousSendsToReceivesThatAreFreed|MoreMessagesOfFourRanks)$" "^e2e.python.env$"
    "^e2e.on_demand.(default_threshold|re_execution|wrapper_script|optimised|fortran|names_of_fortran_intrinsics|uncertain_return|other_expressions)$"
    "^e2e.partial_load.(moves_before_the_loaded_range|re_execution|end_of_the_job|findings_and_saving|simulated_patterns)$"
    "^e2e.partial_load.(kill.*|quit_by_signal|.*recording.*)$"
    # Further kinds of findings, and programs that need Debian's libraries.
    "^e2e.memory_(kinds|replay)[.]" "^e2e.memory_arrays[.]([^o]|origin)" "^e2e.data_races.([^l]|languages|libomp)"
    "^e2e.libraries[.]" "^e2e.stacks.(other_crashes|own_handler|exit|heap_damage|sarif_without_lines|cplusplus)$"
    "^e2e.hangs.(spin_in_the_debugger|probes|work_between_polls|unstarted_receive|persistent_tag|same_counts)$"
    "^e2e.causes.(sleeping_polls|polls_at_the_time_limit|branches_are_no_cause|open_wildcard|(fortran|python)_communicators)$"
    "^e2e.data.(statuses|fortran_stale_handle|callbacks_without_checks)$" "^e2e.transfers.endless_transfer"
    # Stress tests, sweeps and further seeds of unit tests.
    "^Calls.ThreadsAreNumberedAndNothingIsLost$" "^Ends.ExitCodesAreThoseOfThePlainProgram$"
    "^FileStore.AnAgentCanBeKilledAtAnyCallOfItsCleanUp$"
    "^Programs/VaryingRecording.(TakesUnder40BytesPerCall/[013]|DropsTheOldestAndStillMatches/[023])$"
    "^Shards/Twin.AgreesOnRandomTraces/[1-9]$" "^viewer.diagram_robust$"
    "^RecordingFileTest.AllEventsAreCountedPieceByPiece$" "^RacesOracle.ReceivesThatAreFreed$"
    "^AgentJob.WhatCannotStartIsSaid$"
    "^Recording.GrowsAndStaysComplete$" "^PublishingModel.OnASmallDisk$"
    # Further cases of recording and re-execution.
    "^e2e.(prepared|session|spawn|spawn_missing|recording_full|tasks|copies|buffered)$"
    "^e2e.(held_rank|freed|data_of_all|leavers|choice_ended|fortran08|python|random_points.smoke|racing_travel.smoke)$"
    "^e2e.again.input$" "^e2e.record.(races_(online|freed|unfinished)|until_fail_interrupted)$"
    "^e2e.record.(again_(addresses|clocks|ended)|rebuilt|full_disk)$"
    "^e2e.(exec.after|python.start|discard.window|last_values.window)$"
    "^e2e.files.openmpi.(language.streams.cpp|python|quit_in_the_past|restart).rerun$"
    "^e2e.files.openmpi.(others_write.paused|repeated|replay_fails_early)$"
    "^e2e.(bad.no_symbols|bad_breakpoint|bounded|choice_undone|seeds.pid|rounds|clocks|files.*[.]units.f90.rerun)$"
    "^e2e.record.(interrupt|kill_rank|abort|kill_agent|races_guarded)$"
    "^e2e.failures.*[.](launcher_crashes|launcher_deadlocks.prte|other_exit_code)$"
    # Further cases of launching, and of what a program may do.
    "^e2e.install.(failed_launch_matches_doctor|doctor_without_debug_registers|missing_library|address_sanitizer)$" "^e2e.isolation.*[.]doctor$"
    "^e2e.(vendors.mpich.event_queue|check.mpich|one_sided.correct_program)$"
    "^e2e.(concurrent.*[.]checks|background.*[.]end_of_script|latin1.*[.]record_and_replay)$"
    "^e2e.gpu.*[.](context_with_host_buffers|driver_without_context|invalid_buffer)$"
    "^e2e.own_faults.*[.](faults_of_the_program|record_and_check)$" "^e2e.(libc.*[.]random_calls|openmp.*[.]random_programs)$"
    "^e2e.sharing.*[.](other_launcher|launcher_log.*)$" "^e2e.room.*[.](file_size_limit|log_yields_to_a_stream)$"
    "^e2e.(address_space.*[.]limit|files.*[.]piped_output|software.*[.]python_module|semaphores.*[.]named)$"
    # Further cases of stops and values.
    "^e2e.gdb_loss.*[.](optimised_out_array|stopped)$" "^e2e.on_demand.(failures|values)$"
    "^e2e.(gdb_habits.*[.]edits_are_repeated|protocol.*[.]fortran_comparison|stops.*[.]peer_of_failed_rank.abort)$"
    "^e2e.positions.*[.](crash_elsewhere|inlined_calls|second_thread|second_thread_by_re_execution)$"
    "^e2e.versions.*[.](only_a_vectorised_version|statement_that_begins_before_its_loop)$"
    "^e2e.(python.*[.]keyword_arguments|python_stops.*[.]before_init|last_values.*[.]split_dwarf)$"
    "^e2e.advice.*[.](library_without_lines|no_memory_search_after_a_clean_one)$"
    # Further cases of replays.
    "^e2e.(alone.*[.]output|budgets.*[.]move_without_room|cycles.*[.]readings(_whose_.*)?|flight.*[.]changed_program)$"
    "^e2e.inputs.*[.](python_random|raw_random)$" "^e2e.kept.*[.](overwritten_library|padding_in_a_message)$"
    "^e2e.(outside.*[.]mapped_files|process.*[.](callbacks|signals)|threads.*[.]concurrent_calls)$"
    "^e2e.(verify.*[.](noise|python)|openmp.*[.]ordered_on_libomp|debug_build.*[.]steps_and_searches)$"
    "^e2e.(cuts.mpich.one_program|past.mpich.openmp|launchers.mpich.flux)$"
    "^e2e.budgets.openmpi.(full_log_without_hole_punching|process_limit|rank_larger_than_its_budget)$"
    "^e2e.kept.openmpi.(fortran_attributes|deleted_library|freed_receive)$"
    "^e2e.past.openmpi.(python|openmp|pause_in_loop)$"
    "^e2e.present.openmpi.(searches_after_exit|other_sends|decision_of_a_root|failed_move)$"
    "^e2e.rdma.openmpi.(no_copy_on_fork|doctor)$" "^e2e.outside.openmpi.(calls_without_wrappers_are_marked|fortran)$"
    "^e2e.windows.openmpi.(alone|checkpoint_of_a_shared_window)$"
    "^e2e.threads.openmpi.(undo_in_a_live_worker_beside_a_blocked_call|polling_thread|steps_beside_a_blocked_call)$"
    "^e2e.openmp.openmpi.(copyprivate|untied_polling)$" "^e2e.workers.openmpi.abort$" "^e2e.flight.openmpi.abort$"
    "^e2e.verify.openmpi.(optimised_fortran|growing_heap|editor)$" "^e2e.python_undo.openmpi.by_re_execution$"
    "^e2e.(process.*[.]helpers|outside.*[.]workers|kept.*[.]shared_memory|verify.*[.]live_rank_as_truth)$"
    "^e2e.(threads.*[.]schedules|fallback.*[.]killed_debugger)$"
    # Further cases of searches and comparisons.
    "^e2e.(inspect.verbs|named.*[.]c|origin.*[.]statements|stepping.*[.]refusals)$"
    "^e2e.parting.openmpi.(optimised_branch_and_address|source_edited_in_place|crash)$"
    "^e2e.parting.openmpi.(limit_takes_over|zero_sum|one_contribution)$" "^e2e.diff.openmpi.rank_counts$"
    "^e2e.sections.openmpi.verdict_on_a_message$" "^e2e.restart.openmpi.correct_restart$"
    "^e2e.origin.openmpi.(tutorial|cancel)$" "^e2e.operands.openmpi.(optimised_sums|accessors)$"
    "^e2e.filters.openmpi.back_from_a_condition$" "^e2e.stepping.openmpi.short_walks$"
    "^e2e.blocks.openmpi.fortran$"
    "^e2e.(diff.*[.]tutorial|parting.*[.]store_skipped|first_nan.*[.]optimised_lines)$"
    "^e2e.(blocks.*[.]origins|origin.*[.]messages|subscripts.*[.]worker|values.*[.]optimised_fortran|workers.*[.]hits)$"
    "^e2e.inlined.*[.](expressions|links)$" "^e2e.stepping.*[.](long_loop|crash)$"
    # Large sizes, and further languages or cases of a feature that keeps a default test.
    "^e2e.(large.recording|history_size.openmpi.limit|awaited|spawns|record.kill_recorder)$"
    "^e2e.(truth.openmpi.cxx|examined.openmpi.(c|fortran)|pipeline.openmpi.static_helper|output_files.openmpi.folder)$"
    "^e2e.(inputs.*[.]untidy_text_gives_the_same_lines|chains.*[.]lines_of_files|reference.*[.]result_with_unit)$"
    "^e2e.(dependences.*[.]loop_leaves_out_a_row|growth.*[.]fill_value_behind_a_tail_call)$"
    "^e2e.(bulk_copies.*[.]snapshots_beside_a_sleeping_thread|evidence.*[.]integers_stay_undecided)$"
    "^e2e.(examined.openmpi.cxx|truth.openmpi.c|reference.*[.]harmless_change_first|flight.*[.]stalled_reader_is_no_hang)$"
    "^e2e.(instructions.*[.](gaps_of_vectors|gather_avx512)|chains.*[.]good_run_optimised|busy_log.*[.]large_chunks)$"
    "^e2e.(threads.*[.]runtime_from_dlopen|answers.*[.]caught_exception|python_window.*[.]origin_through_a_put)$"
    # Other launchers and faults on several hosts.
    "^e2e.cluster[.]"
    # Checks of the test programs and comparison tools, not of Stopline.
    "^programs.plain" "^suite[.]")
# The smoke set of each kind stays in the default run.
set(STOPLINE_SMOKE_SET
    "^Mpich.(Exports|.*Table|Mpi4)" "^e2e.mpich.(story|fortran08|mpi_error|under_open_mpi|kill.window|nobody.tag)$"
    "^e2e.cluster.open_mpi$"
    "^e2e.(story.8.shm|story.65536.tcp|gives_up.freed_persistent|cut.both)$"
    "^e2e.(overwrite.random|byaddress.shown|byaddress.hidden)$"
    "^e2e.kill.(window.running|gdb.stopped|rank.running|agent.last|mpirun.last|window.starting.agent)$")

# CTest calls this while it reads the tests. Labels that are set there add to the earlier ones.
function(stopline_mark_long name)
    if(name MATCHES "[.]long$")
        return() # labelled soak
    endif()
    stopline_mark_quick(${name})
    foreach(pattern IN LISTS STOPLINE_SMOKE_SET)
        if(name MATCHES "${pattern}")
            return()
        endif()
    endforeach()
    foreach(pattern IN LISTS STOPLINE_REPETITIONS)
        if(name MATCHES "${pattern}")
            set_tests_properties(${name} PROPERTIES LABELS long)
        endif()
    endforeach()
endfunction()
