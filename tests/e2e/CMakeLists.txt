# Through real mpirun, real gdb and real programs, by the batch scripts of the same program that shows the window.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_program(MPIRUN mpirun)
find_program(MPIRUN_OPENMPI NAMES mpirun.openmpi mpirun)
if(NOT MPIRUN OR NOT TARGET stopline_test_programs)
    message(STATUS "No MPI: the end-to-end tests are left out")
    return()
endif()

set(demo ${CMAKE_BINARY_DIR}/demo)
set(programs ${CMAKE_BINARY_DIR}/tests/programs)
set(MPI_SHARED_MEMORY OMPI_MCA_btl=self,vader)
set(MPI_TCP OMPI_MCA_btl=self,tcp OMPI_MCA_btl_tcp_if_include=lo)

# A test program that drives a Session itself, from <name>.cpp.
function(stopline_session_driver name)
    add_executable(${name} ${name}.cpp)
    target_link_libraries(${name} PRIVATE stopline_replay)
    stopline_precompile(${name} gtest)
endfunction()

# A Qt Test program that drives the window on a real job.
function(stopline_window_test name)
    add_executable(${name} ${ARGN})
    set_target_properties(${name} PROPERTIES AUTOMOC ON AUTOGEN_ORIGIN_DEPENDS OFF)
    target_link_libraries(${name} PRIVATE stopline_app stopline_replay)
    stopline_precompile(${name} qtest)
endfunction()

# stopline_script_test(NAME SCRIPT RANKS n PROGRAM words… [ENVIRONMENT …] [ERRORS regex…] [EXIT n] [LABELS …])
function(stopline_script_test name script)
    cmake_parse_arguments(ARG "" "RANKS;EXIT" "PROGRAM;LAUNCH;ENVIRONMENT;ERRORS;LABELS" ${ARGN})
    set(command ${Python3_EXECUTABLE} ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/run_script.py --stopline $<TARGET_FILE:stopline>
        --script ${CMAKE_CURRENT_SOURCE_DIR}/scripts/${script}.script)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/scripts/${script}.expected)
        list(APPEND command --expected ${CMAKE_CURRENT_SOURCE_DIR}/scripts/${script}.expected)
    endif()
    foreach(pair ${ARG_ENVIRONMENT})
        list(APPEND command --env ${pair})
    endforeach()
    foreach(pattern ${ARG_ERRORS})
        list(APPEND command --errors ${pattern})
    endforeach()
    if(DEFINED ARG_EXIT)
        list(APPEND command --exit ${ARG_EXIT})
    endif()
    if(ARG_LAUNCH)
        list(APPEND command -- ${ARG_LAUNCH})
    else()
        list(APPEND command -- -n ${ARG_RANKS} ${ARG_PROGRAM})
    endif()
    add_test(NAME e2e.${name} COMMAND ${command})
    # Two jobs may run beside each other, as tests/run has ctest do; those that kill parts of one, or start 64 ranks, have the
    # lock `mpi`, so that no two of them do.
    set_tests_properties(e2e.${name} PROPERTIES TIMEOUT 300 LABELS "e2e;${ARG_LABELS}")
endfunction()

foreach(bytes 8 1024 65536)
    stopline_script_test(story.${bytes}.shm story RANKS 4 PROGRAM ${demo}/rows 8 ${bytes} ENVIRONMENT ${MPI_SHARED_MEMORY})
    stopline_script_test(story.${bytes}.tcp story RANKS 4 PROGRAM ${demo}/rows 8 ${bytes} ENVIRONMENT ${MPI_TCP})
endforeach()
stopline_script_test(frontiers frontiers RANKS 4 PROGRAM ${demo}/rows)
stopline_script_test(frontiers.large.shm frontiers_large RANKS 4 PROGRAM ${demo}/rows 8 65536 ENVIRONMENT ${MPI_SHARED_MEMORY})
stopline_script_test(frontiers.large.tcp frontiers_large RANKS 4 PROGRAM ${demo}/rows 8 65536 ENVIRONMENT ${MPI_TCP})
stopline_script_test(leave leave RANKS 4 PROGRAM ${demo}/rows 8 8)
stopline_script_test(rollback rollback RANKS 4 PROGRAM ${programs}/barrier)
stopline_script_test(breakpoint breakpoint RANKS 4 PROGRAM ${programs}/barrier)
stopline_script_test(live live RANKS 4 PROGRAM ${programs}/barrier)
stopline_script_test(run_to run_to RANKS 4 PROGRAM ${programs}/barrier
    ERRORS "ranks 0-3 are in their outermost function main" "Run to barrier.c:999: there is no code .ranks 0-3."
           "Run to barrier.c:24: there is no code; the next line that has some is 25" "rank.* ended before .* came there")
stopline_script_test(refused refused RANKS 4 PROGRAM ${programs}/barrier
    ERRORS "no breakpoint at -5: a place is FILE:LINE" "there is no rank 4. the job has 4 ranks"
           "held at its start, as breakpoint 1 could not be set: A syntax error" "no code at library_that_comes_later yet"
           "break phase if nosuch > 3: No symbol")
# Without any tolerance times take room, so that the ring comes round soon.
stopline_script_test(bounded bounded LAUNCH --keep 256K mpirun -n 2 ${programs}/longrun 200000 1
    ENVIRONMENT STOPLINE_TIME_TOLERANCE_NS=0
    ERRORS "rank [01] cannot be taken to event [0-9]+: its history starts at event [0-9]+; choose a later point")
stopline_script_test(rank_limit rank_limit LAUNCH mpirun -n 2 ${programs}/barrier ERRORS "is for rank 7. the job has ranks 0 to 1")
stopline_script_test(together together RANKS 2 PROGRAM ${programs}/barrier
    ENVIRONMENT STOPLINE_GDB=${CMAKE_CURRENT_SOURCE_DIR}/slow_gdb)
stopline_script_test(cancel cancel RANKS 4 PROGRAM ${programs}/barrier)
stopline_script_test(abort abort RANKS 4 PROGRAM ${programs}/abort)
stopline_script_test(segv segv RANKS 4 PROGRAM ${programs}/segv)
stopline_script_test(exit_without_finalize exit_without_finalize RANKS 4 PROGRAM ${programs}/exitnofinalize
    ERRORS "Rank 1 exited with code 3 without MPI_Finalize")
stopline_script_test(leavers leavers RANKS 3 PROGRAM ${programs}/leavers
    ERRORS "Rank 1 exited with code 4" "ank 2 exited with code 5 without MPI_Finalize")
stopline_script_test(mpi_error mpi_error RANKS 4 PROGRAM ${programs}/mpierror)
stopline_script_test(deadlock deadlock RANKS 4 PROGRAM ${programs}/deadlock
    ERRORS "forward: the recording has no later finished call of rank 0: its MPI_Recv at event 5 has not ended; Undo goes back into it")
stopline_script_test(deadlock.sends deadlock_sends RANKS 3 PROGRAM ${programs}/deadlock sends)
stopline_script_test(choices choices RANKS 3 PROGRAM ${programs}/choices)
foreach(how wait test persistent freed freed_persistent)
    stopline_script_test(gives_up.${how} gives_up RANKS 3 PROGRAM ${programs}/givesup ${how})
endforeach()
foreach(how wait both test late)
    stopline_script_test(cut.${how} cut RANKS 3 PROGRAM ${programs}/cut ${how})
endforeach()
stopline_script_test(wildcard wildcard RANKS 4 PROGRAM ${programs}/wildcard)
stopline_script_test(clocks clocks RANKS 4 PROGRAM ${programs}/clocks)
stopline_script_test(departs departs RANKS 4 PROGRAM ${programs}/departs ${CMAKE_CURRENT_BINARY_DIR}/departs.starts
    ENVIRONMENT STOPLINE_FILE_STORE=off # it counts its runs in a file
    ERRORS "departs from the recording: rank [01], event .* .departs.c:(29|31).: recorded MPI_Barrier, now MPI_(Send to 1|Recv from 0) tag")
stopline_script_test(data_of_all data_of_all LAUNCH --check-data -n 3 ${programs}/pids
    ERRORS "What rank [012] sends is not what it sent in the recording: it differs at event 7 .pids.c:14.")
stopline_script_test(races races RANKS 3 PROGRAM ${programs}/unordered ERRORS "nextrace: the job has ended, and nothing more raced")
stopline_script_test(choice_undone choice_undone RANKS 3 PROGRAM ${programs}/unordered
    ERRORS "rank 2 sent that message after a call that MPI blocked" "Execution 2 took that message there already: it is shown, and nothing is run")
stopline_script_test(choice_ended choice_ended LAUNCH -n 3 ${programs}/rare 1 300 anyway)
stopline_script_test(race_alone race_alone RANKS 4 PROGRAM ${programs}/wildcard
    ERRORS "rank 0 waits in MPI_Init .event 1., while ranks 1-3 are stopped, outside of the focus")
stopline_script_test(seeds seeds RANKS 3 PROGRAM ${programs}/seeds)
stopline_script_test(seeds.pid seeds LAUNCH --values=getpid mpirun -n 3 ${programs}/seeds pid)
stopline_script_test(data data LAUNCH --check-data mpirun -n 2 ${programs}/payload 10000)
stopline_script_test(data.differs data_differs LAUNCH --check-data mpirun -n 2 ${programs}/payload 10000 5000
    ERRORS "What rank 0 sends is not what it sent in the recording: it differs at event 16405 .payload.c:[0-9]+.; up to event 8205 it was the same")
stopline_script_test(cxx cxx RANKS 4 PROGRAM ${programs}/cxx)
stopline_script_test(exec.before exec_before RANKS 3 PROGRAM ${programs}/reexec before)
stopline_script_test(exec.after exec_after RANKS 2 PROGRAM ${programs}/reexec after)
stopline_script_test(freed freed RANKS 3 PROGRAM ${programs}/freed)
foreach(how zeros ones random)
    stopline_script_test(overwrite.${how} overwrite RANKS 2 PROGRAM ${programs}/overwrite ${how}
        ERRORS "The recording of rank 1 was overwritten by the program .*: it ends with event 12. — .*as before"
               "rank 0 cannot be taken beyond its event 14: it receives there what rank 1 sends after the end")
endforeach()
stopline_script_test(overwrite.blocks overwrite_blocks RANKS 2 PROGRAM ${programs}/overwrite blocks 60000
    ERRORS "The trace of rank 1 cannot be read further: block [0-9]+ ")
stopline_script_test(mpmd rollback LAUNCH mpirun -n 2 ${programs}/barrier : -n 2 ${programs}/barrier)
stopline_script_test(input input RANKS 2 PROGRAM ${programs}/stdin)
stopline_script_test(refresh refresh RANKS 2 PROGRAM ${programs}/stdin)
stopline_script_test(held_rank held_rank RANKS 2 PROGRAM ${programs}/trickle 100 100)
stopline_script_test(values values RANKS 4 PROGRAM ${demo}/heat 4 2)
stopline_script_test(condition condition RANKS 2 PROGRAM ${demo}/rows ERRORS "if .*cannot be evaluated: Cannot access memory at address 0x0")
stopline_script_test(bad_breakpoint bad_breakpoint RANKS 2 PROGRAM ${programs}/trickle 100 100 ERRORS "could not go on: Cannot insert breakpoint .*Cannot access memory at address 0x0")
stopline_script_test(rounds rounds RANKS 2 PROGRAM ${programs}/rounds)
stopline_script_test(before_init before_init RANKS 1 PROGRAM ${programs}/neverinit)
stopline_script_test(interrupted interrupted RANKS 1 PROGRAM ${programs}/interrupted)
stopline_script_test(inside_call inside_call RANKS 2 PROGRAM ${programs}/reduce)
stopline_script_test(inside_blocked inside_blocked RANKS 2 PROGRAM ${programs}/barrier)
stopline_script_test(fortran fortran RANKS 4 PROGRAM ${programs}/ftn)
stopline_script_test(fortran08 fortran08 RANKS 4 PROGRAM ${programs}/ftn08)
stopline_script_test(whole whole RANKS 4 PROGRAM ${programs}/barrier)
stopline_script_test(static_mpi static_mpi RANKS 2 PROGRAM ${programs}/static_mpi
    ERRORS "MPI is linked into .*static_mpi. statically: its MPI calls cannot be recorded")
stopline_script_test(onesided onesided RANKS 4 PROGRAM ${programs}/onesided ${CMAKE_CURRENT_BINARY_DIR}/onesided.file)
stopline_script_test(errors errors RANKS 2 PROGRAM ${CMAKE_BINARY_DIR}/tests/trace/trace_errors)
stopline_script_test(spawn spawn RANKS 2 PROGRAM ${programs}/spawn)
stopline_script_test(spawns spawns RANKS 2 PROGRAM ${programs}/spawns)
execute_process(COMMAND ${MPIRUN} --version OUTPUT_VARIABLE mpirun_version ERROR_QUIET)
if(mpirun_version MATCHES "MPI[)] 4[.]|RTE[)] 4[.]")
    stopline_script_test(spawn_missing spawn_missing RANKS 2 PROGRAM ${programs}/spawns missing)
else()
    stopline_script_test(spawn_missing spawn_fails RANKS 2 PROGRAM ${programs}/spawns missing)
endif()
# Debian's mpi4py is for the Python of the system.
execute_process(COMMAND /usr/bin/python3 -c "import mpi4py" RESULT_VARIABLE mpi4py_missing OUTPUT_QUIET ERROR_QUIET)
if(mpi4py_missing EQUAL 0)
    set(messages /usr/bin/python3 ${CMAKE_SOURCE_DIR}/tests/unit/tracelib/programs/messages.py)
    stopline_script_test(python python LAUNCH mpirun -n 2 ${messages})
    stopline_script_test(python.start python_start LAUNCH mpirun -n 2 ${messages})
    stopline_script_test(python.env python LAUNCH mpirun -n 2 /usr/bin/env SOME=thing /bin/sh -c
        "/bin/ls / > /dev/null && exec \"$0\" \"$@\"" ${messages})
endif()

include(bad_input.cmake)
include(mpich.cmake)
include(record.cmake)

# Around the program: how it is started, and what it leaves alone.
add_test(NAME e2e.app_run COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/app_run_test.py
    ${CMAKE_SOURCE_DIR}/app/run ${CMAKE_BINARY_DIR})
add_test(NAME e2e.settings COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/settings_test.py
    $<TARGET_FILE:stopline>)
set_tests_properties(e2e.app_run e2e.settings PROPERTIES TIMEOUT 300 LABELS e2e)

# The linker gets no library of the analyses.
add_executable(debugger_alone debugger_alone.cpp)
target_link_libraries(debugger_alone PRIVATE stopline_debugger)
stopline_precompile(debugger_alone gtest)
add_test(NAME e2e.debugger_alone COMMAND debugger_alone ${demo}/rows)
set_tests_properties(e2e.debugger_alone PROPERTIES TIMEOUT 300 LABELS e2e)

# What a script cannot do: commands given before the last one has begun.
stopline_session_driver(session_test)
stopline_session_driver(start_test)
add_test(NAME e2e.session COMMAND session_test ${programs}/longrun)
add_test(NAME e2e.start COMMAND start_test ${programs}/longrun)
set_tests_properties(e2e.session e2e.start PROPERTIES RESOURCE_LOCK mpi TIMEOUT 300 LABELS e2e)

# Random points of random programs, executed.
stopline_session_driver(random_points)
add_test(NAME e2e.random_points COMMAND random_points ${programs}/random_mpi 1 4 4)
set_tests_properties(e2e.random_points PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.random_points.long COMMAND random_points ${programs}/random_mpi 100 20 10)
set_tests_properties(e2e.random_points.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 3000 LABELS soak)
set_property(TEST e2e.random_points e2e.random_points.long APPEND PROPERTY ENVIRONMENT STOPLINE_REWIND=rerun)

include(racing.cmake)

# The first seeds of the random tests. ../long.cmake moves the others to --long.
add_test(NAME e2e.random_points.smoke COMMAND random_points ${programs}/random_mpi 1 1 3)
add_test(NAME e2e.racing_replay.smoke COMMAND racing_replay ${programs}/racing 1 5 1)
add_test(NAME e2e.racing_travel.smoke COMMAND racing_travel ${programs}/wildcard 1)
add_test(NAME e2e.racing_choice.smoke COMMAND racing_choice ${programs}/racing 1 1 1)
foreach(name random_points racing_replay racing_travel racing_choice)
    set_tests_properties(e2e.${name}.smoke PROPERTIES TIMEOUT 300 LABELS e2e)
endforeach()

# Each test_* method of <name>_test.py is one test.
function(stopline_python_tests name)
    set(script ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
    file(STRINGS ${script} methods REGEX "^    def test_")
    list(TRANSFORM methods REPLACE "^    def test_([a-z0-9_]+).*" "\\1")
    foreach(method IN LISTS methods)
        add_test(NAME e2e.${name}.${method} COMMAND Python3::Interpreter ${script} Tests.test_${method})
        set_tests_properties(e2e.${name}.${method} PROPERTIES LABELS "e2e;${name}" SKIP_RETURN_CODE 77
            ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR}" ${ARGN})
    endforeach()
endfunction()

# Each subfolder holds the tests of one feature, with their programs and scripts.
file(GLOB features CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(feature IN LISTS features)
    cmake_path(GET feature PARENT_PATH folder)
    add_subdirectory(${folder})
endforeach()

stopline_for_long_tests(buffered copies prepared racing_travel random_points session_test discard_window_test registers_window_test)

# Whatever is killed, nothing stays behind.
foreach(after mpirun agent gdb)
    add_test(NAME e2e.kill.window.starting.${after}
        COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/kill_test.py --stopline $<TARGET_FILE:stopline>
            --program ${programs}/longrun --victim window --starting ${after})
    set_tests_properties(e2e.kill.window.starting.${after} PROPERTIES RESOURCE_LOCK mpi TIMEOUT 200 LABELS e2e)
endforeach()
foreach(victim agent mpirun job)
    add_test(NAME e2e.kill.${victim}.last
        COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/kill_test.py --stopline $<TARGET_FILE:stopline>
            --program ${programs}/longrun --victim ${victim} --last)
    set_tests_properties(e2e.kill.${victim}.last PROPERTIES RESOURCE_LOCK mpi TIMEOUT 200 LABELS e2e)
endforeach()
foreach(victim window agent gdb mpirun rank)
    foreach(how running stopped)
        set(flag --${how})
        list(REMOVE_ITEM flag --running)
        add_test(NAME e2e.kill.${victim}.${how}
            COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/kill_test.py --stopline $<TARGET_FILE:stopline>
                --program ${programs}/longrun --victim ${victim} ${flag})
        set_tests_properties(e2e.kill.${victim}.${how} PROPERTIES RESOURCE_LOCK mpi TIMEOUT 200 LABELS e2e)
    endforeach()
endforeach()

# These go back after the exit in order to test re-execution.
get_directory_property(re_executing TESTS)
list(FILTER re_executing INCLUDE REGEX "^e2e[.](mpich[.])?(cancel|choices|gives_up|cut|wildcard|data|freed|tasks|particles|search|table)([.]|$)")
set_property(TEST ${re_executing} APPEND PROPERTY ENVIRONMENT STOPLINE_REWIND=rerun)

# Debian 13's launcher (Open MPI 5.0.7) crashes by itself as soon as a job has several programs.
execute_process(COMMAND ${MPIRUN} --allow-run-as-root --oversubscribe -n 1 true : -n 1 true
    RESULT_VARIABLE several_programs OUTPUT_QUIET ERROR_QUIET TIMEOUT 30)
if(several_programs MATCHES "Segmentation fault")
    message(STATUS "${MPIRUN} crashes with several programs, so those tests are disabled")
    set_tests_properties(e2e.mpmd e2e.record.mpmd e2e.spawns e2e.spawn_missing PROPERTIES DISABLED TRUE)
endif()
