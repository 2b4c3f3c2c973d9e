# The label `quick`. `tests/run --quick` runs those of its tests that are not long.
# One end-to-end test of each main feature.
set(STOPLINE_QUICK_END_TO_END
    # Running, stopping and recording.
    "story.8.shm" "whole" "condition" "deadlock.sends" "mpi_error" "kill.window.running" "bad.programs" "choices"
    "mpich.story" "record.(halo|again|chrome|damaged)" "export.otf2" "signals.openmpi.group"
    "on_demand.there_and_back" "names.openmpi.weak_references" "interposition.openmpi.all_versions"
    "libc.openmpi.record_locks" "files.openmpi.restart.auto" "flight.openmpi.crash" "install.doctor"
    # Going back.
    "rollback" "past.openmpi.(step_and_break|fortran)" "present.openmpi.assignment" "alone.openmpi.debug"
    "threads.openmpi.pool" "atomics.openmpi.reductions_and_queue" "verify.openmpi.c" "stepping.openmpi.watchpoints"
    "debug_build.openmpi.wrong_subscript"
    # Searches and comparisons.
    "origin.openmpi.payload" "first_nan.openmpi.root" "values.openmpi.optimised_c" "last_values.openmpi.calls_and_loops"
    "catches.openmpi.arguments_in_registers" "diff.openmpi.values_and_tolerances" "parting.openmpi.exchange_deleted"
    "explain.openmpi.nan_from_quotient"
    # Findings.
    "cases[.].*" "check.(buffers|types|suppressions)" "stacks.crash" "hangs.ibarrier" "data.buffers" "causes.arguments"
    "one_sided.conflicts" "memory_check.crash_and_reports" "data_races.loops"
    # Front ends and languages.
    "inspect.(json|prompt|window)" "diagram.verbs" "protocol.openmpi.session" "scopes.openmpi.modules"
    "python.openmpi.steps_and_undo" "transcripts.openmpi.guide_tutorial")
# All other tests are quick, except these.
set(STOPLINE_NOT_QUICK
    "^e2e[.]" "^Mpich[.]" "^Programs/VaryingRecording[.]" "^PublishingModel[.]" "^structure.long_sample$"
    "^AgentJob.(WhatCannotStartIsSaid|PullBringsEverythingAlsoInPieces)$" "^FileStore.RandomOperationsMatchAPlainRun$"
    "^OtherCalls.TheProgramSeesNothingOfTheLibrary$" "^Recording.FullFileIsSaidOnceAndTheProgramGoesOn$")
list(JOIN STOPLINE_QUICK_END_TO_END | STOPLINE_QUICK_END_TO_END)
list(JOIN STOPLINE_NOT_QUICK | STOPLINE_NOT_QUICK)

function(stopline_mark_quick name)
    if(name MATCHES "^e2e[.](${STOPLINE_QUICK_END_TO_END})$" OR NOT name MATCHES "${STOPLINE_NOT_QUICK}")
        set_tests_properties(${name} PROPERTIES LABELS quick)
    endif()
endfunction()
