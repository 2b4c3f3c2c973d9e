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
    # Further kinds of findings, and programs that need Debian's libraries.
    "^e2e.memory_(kinds|replay)[.]" "^e2e.memory_arrays[.]([^o]|origin)" "^e2e.data_races.([^l]|languages|libomp)"
    "^e2e.libraries[.]" "^e2e.stacks.(other_crashes|own_handler|exit|heap_damage|sarif_without_lines|cplusplus)$"
    "^e2e.hangs.(spin_in_the_debugger|probes|work_between_polls|unstarted_receive|persistent_tag|same_counts)$"
    "^e2e.causes.(sleeping_polls|polls_at_the_time_limit|branches_are_no_cause|open_wildcard|(fortran|python)_communicators)$"
    "^e2e.data.(statuses|fortran_stale_handle|callbacks_without_checks)$" "^e2e.transfers.endless_transfer"
    # Other launchers and faults on several hosts.
    "^e2e.cluster[.]"
    # Checks of the test programs and comparison tools, not of Stopline.
    "^programs.plain" "^suite[.]")
# The smoke set of each kind stays in the default run.
set(STOPLINE_SMOKE_SET
    "^Mpich.(Exports|.*Table|Mpi4)" "^e2e.mpich.(story|fortran08|mpi_error|under_open_mpi|kill.window|nobody.tag|record.races_threads)$"
    "^e2e.wildcard.tag$" "^e2e.cluster.open_mpi$"
    "^e2e.(story.8.shm|story.65536.tcp|frontiers.large.shm|gives_up.freed_persistent|cut.both)$"
    "^e2e.(overwrite.random|byaddress.shown|byaddress.hidden)$"
    "^e2e.kill.(window.running|gdb.stopped|rank.running|agent.last|mpirun.last|window.starting.agent)$")

# CTest calls this while it reads the tests. Labels that are set there add to the earlier ones.
function(stopline_mark_long name)
    if(name MATCHES "[.]long$")
        return() # labelled soak
    endif()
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
