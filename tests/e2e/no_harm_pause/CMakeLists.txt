# Sets, saves and checkpoints must take neither the job's memory nor its time, and none of its signals.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(built)
foreach(program memory timers signal62)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/openmpi/${program} COMPILER ${STOPLINE_MPICC}
        SOURCES programs/${program}.c OPTIONS -pthread -lrt)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/openmpi/${program})
endforeach()
stopline_program_targets(no_harm_pause_programs "^mpich/" ${built})

stopline_case_tests(history pause_memory openmpi ${MPIRUN_OPENMPI} .
    "forks_are_gone_after_an_early_end|shared_window|writing_thread|final_state_keeps_holes|small_shared_window|set_without_commit_room")
stopline_case_tests(history pause_time openmpi ${MPIRUN_OPENMPI} .
    "set_is_skipped_before_an_alarm|sigwait|semaphore_under_history|signal_62_under_last")
