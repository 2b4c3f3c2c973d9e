# Going back neither damages files nor changes what the program does.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
find_package(PkgConfig REQUIRED)
pkg_check_modules(HDF5 QUIET hdf5-openmpi)

set(built)
macro(faithful_program mpi compiler source)
    get_filename_component(name ${source} NAME_WE)
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${name} COMPILER ${compiler} SOURCES programs/${source} ${ARGN})
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${mpi}/${name})
endmacro()

# faithful_tests(<mpi> <launcher> <topic> <labels> <case>[:<argument>...]...)
function(faithful_tests mpi launcher topic labels)
    foreach(case IN LISTS ARGN)
        string(REPLACE ":" ";" words ${case})
        string(REPLACE ":" "." name e2e.${topic}.${mpi}.${case})
        add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${topic}_test.py
            $<TARGET_FILE:stopline> ${CMAKE_CURRENT_BINARY_DIR}/${mpi} ${launcher} ${words})
        set_tests_properties(${name} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77 LABELS "e2e;faithful;${labels}")
    endforeach()
endfunction()

foreach(program assigned cancel_no_wait fails remainder_truncated restart_file result_truncated root_returns_early
        commands fails_late in_wrappers orterun quota raw_random short_calls short_receives sweep wtime_backwards)
    faithful_program(openmpi ${STOPLINE_MPICC} ${program}.c)
endforeach()
foreach(program blocked_transfer calls_in_condition threads_blame_heap threads_poll threads_share_collective
        late_worker writing_threads)
    faithful_program(openmpi ${STOPLINE_MPICC} ${program}.c OPTIONS -fopenmp)
endforeach()
foreach(program irecv_into_strided_row receive_other_than_probed units)
    faithful_program(openmpi ${STOPLINE_MPIFORT} ${program}.f90)
endforeach()
if(HDF5_FOUND)
    list(APPEND HDF5_CFLAGS -DWITH_HDF5)
endif()
faithful_program(openmpi ${STOPLINE_MPICXX} streams.cpp OPTIONS -DOMPI_SKIP_MPICXX ${HDF5_CFLAGS} LIBRARIES ${HDF5_LDFLAGS})
faithful_program(openmpi ${STOPLINE_MPICXX} timed_waits.cpp OPTIONS -DOMPI_SKIP_MPICXX)
faithful_program(openmpi ${STOPLINE_MPICXX} all_abort.cpp OPTIONS -DOMPI_SKIP_MPICXX)

faithful_tests(openmpi ${MPIRUN_OPENMPI} files ""
    restart:rerun restart:auto language:streams.cpp:rerun language:units.f90:rerun python:rerun quit_in_the_past:rerun
    opened_result opened_restart warnings killed:8:9 full_disk others_write:exited others_write:paused quota:probe:paused
    repeated piped_output replay_fails_early)
faithful_tests(openmpi ${MPIRUN_OPENMPI} files long
    language:streams.cpp:auto language:units.f90:auto python:auto quit_in_the_past:auto opened_without_journal
    killed:2:9 killed:8:15 input_edited unfinished_branch clean_up_at_start
    quota:close:exited quota:probe:exited quota:exit:exited quota:exit:paused)
faithful_tests(openmpi ${MPIRUN_OPENMPI} inputs "" wtime timed_waits python_random raw_random assignment:auto)
faithful_tests(openmpi ${MPIRUN_OPENMPI} inputs long
    assignment:rerun assignment_at_stopline assignment_in_fortran assignment_dropped)
faithful_tests(openmpi ${MPIRUN_OPENMPI} failures ""
    wildcard:recv inside_failed_call:auto other_exit_code first_failure cancelled thread_polls thread_order
    launcher_deadlocks:prte launcher_crashes)
faithful_tests(openmpi ${MPIRUN_OPENMPI} failures long
    wildcard:waitall wildcard:test other_than_probed inside_failed_call:rerun rejected_call crash_while_held thread_line
    wait_for_stopped_ranks launcher_deadlocks:orterun launcher_has_slow_reader)
faithful_tests(openmpi ${MPIRUN_OPENMPI} sharing ""
    permissions stripped question launcher_log:--output-filename other_launcher missing_directory search_paths)
faithful_tests(openmpi ${MPIRUN_OPENMPI} stops ""
    peer_of_failed_rank:abort call_at_abort ignored_hits:auto condition_calls:auto condition_calls_in_threads
    condition_call_crashes watch_condition_fails names_of_the_library)
faithful_tests(openmpi ${MPIRUN_OPENMPI} paused "" busy:pwrite without_gdb:pwrite inside_calls
    waiting directly_after_continue transfer:write short_receives)
faithful_tests(openmpi ${MPIRUN_OPENMPI} paused long busy:fwrite busy:open busy:clock busy:wall_clock
    without_gdb:fwrite without_gdb:open without_gdb:clock without_gdb:wall_clock long_call
    threads_pause_again threads_undo:openmp threads_undo:plain undo_by_re_execution wait_that_replays_lack
    transfer:writev transfer:send transfer:sendmsg transfer:sendfile transfer:recv transfer:recvfrom transfer:recvmsg
    transfer:send:timeout transfer:recv:timeout transfer:recv:late transfer:recvmsg:control
    transfer_ends:handler transfer_ends:closed transfer_ends:nonblocking)
faithful_tests(openmpi ${MPIRUN_OPENMPI} stops long
    peer_of_failed_rank:crash peer_of_failed_rank:exit peer_of_failed_rank:error ignored_hits:rerun condition_calls:rerun)

if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    faithful_program(mpich ${STOPLINE_MPICC_MPICH} fails.c)
    faithful_program(mpich ${STOPLINE_MPICC_MPICH} fails_late.c)
    faithful_program(mpich ${STOPLINE_MPICC_MPICH} restart_file.c)
    faithful_program(mpich ${STOPLINE_MPICXX_MPICH} streams.cpp OPTIONS -DMPICH_SKIP_MPICXX)
    faithful_tests(mpich ${STOPLINE_MPIRUN_MPICH} sharing long launcher_log:-outfile-pattern)
    faithful_tests(mpich ${STOPLINE_MPIRUN_MPICH} stops long peer_of_failed_rank:abort)
    faithful_tests(mpich ${STOPLINE_MPIRUN_MPICH} files long language:streams.cpp:rerun)
    faithful_tests(mpich ${STOPLINE_MPIRUN_MPICH} failures long wildcard:recv wildcard:waitall wildcard:test)
endif()
stopline_program_targets(faithful_programs "^mpich/" ${built})

stopline_window_test(question_window_test question_window_test.cpp)
target_compile_definitions(question_window_test PRIVATE
    STOPLINE="$<TARGET_FILE:stopline>" PROGRAM="${CMAKE_CURRENT_BINARY_DIR}/openmpi/commands")
add_test(NAME e2e.sharing.window COMMAND question_window_test)
set_tests_properties(e2e.sharing.window PROPERTIES LABELS "e2e;faithful" TIMEOUT 180
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen")
