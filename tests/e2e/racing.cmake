# Messages that race: what is recorded once comes out the same again.
stopline_session_driver(racing_replay)
add_test(NAME e2e.racing_replay COMMAND racing_replay ${programs}/racing 1 20 2)
set_tests_properties(e2e.racing_replay PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.racing_replay.long COMMAND racing_replay ${programs}/racing 1000 500 5 4 25)
set_tests_properties(e2e.racing_replay.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 7200 LABELS soak)

# The same with the messages that raced marked, instead of forcing all receives of any source.
add_test(NAME e2e.racing_replay.tag COMMAND racing_replay --by-tag ${programs}/racing 1 8 2 4 8)
set_tests_properties(e2e.racing_replay.tag PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.racing_replay.tag-bounded COMMAND racing_replay --by-tag-bounded ${programs}/racing 1 8 2 4 8)
set_tests_properties(e2e.racing_replay.tag-bounded PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.racing_replay.tag.long COMMAND racing_replay --by-tag ${programs}/racing 1000 500 5 4 25)
set_tests_properties(e2e.racing_replay.tag.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 7200 LABELS soak)

# Where several threads may call MPI, and one does, as in most programs in Python. mpich.cmake has the whole program.
add_test(NAME e2e.racing_replay.threads COMMAND racing_replay --by-tag ${programs}/racing 1 6 2 4 6)
set_tests_properties(e2e.racing_replay.threads PROPERTIES TIMEOUT 600 LABELS e2e
    ENVIRONMENT "RACING_THREADS=1;RACING_NO_FAILING_WAITALL=1")

# Sends that are complete at once share a handle, and which ones are is chance.
stopline_session_driver(copies)
add_test(NAME e2e.copies COMMAND copies ${programs}/copies)
set_tests_properties(e2e.copies PROPERTIES TIMEOUT 600 LABELS e2e)

# A replay in which what a receive got cannot come again.
stopline_session_driver(awaited)
add_test(NAME e2e.awaited COMMAND awaited ${programs}/awaits)
set_tests_properties(e2e.awaited PROPERTIES TIMEOUT 300 LABELS e2e)

# What comes from outside, and what is sent, in an execution and in the next one.
stopline_session_driver(again)
foreach(what seeds pids data differs killed shot recorded input)
    add_test(NAME e2e.again.${what} COMMAND again ${programs} ${what})
    set_tests_properties(e2e.again.${what} PROPERTIES TIMEOUT 500 LABELS e2e)
endforeach()

# Going back among racing receives, and what a plain new run does instead.
stopline_session_driver(racing_travel)
add_test(NAME e2e.racing_travel COMMAND racing_travel ${programs}/wildcard 3)
set_tests_properties(e2e.racing_travel PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.racing_travel.long COMMAND racing_travel ${programs}/wildcard 50)
set_tests_properties(e2e.racing_travel.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 3600 LABELS soak)
set_property(TEST e2e.racing_travel e2e.racing_travel.long APPEND PROPERTY ENVIRONMENT STOPLINE_REWIND=rerun)

# Other messages for the races: what does not depend on them is as it was.
stopline_session_driver(racing_choice)
add_test(NAME e2e.racing_choice COMMAND racing_choice ${programs}/racing 1 3 2)
set_tests_properties(e2e.racing_choice PROPERTIES TIMEOUT 600 LABELS e2e)
add_test(NAME e2e.racing_choice.long COMMAND racing_choice ${programs}/racing 1000 100 4)
set_tests_properties(e2e.racing_choice.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 7200 LABELS soak)

# Readable programs whose receives race: what was found in one of them is found again.
stopline_script_test(tasks tasks RANKS 4 PROGRAM ${programs}/tasks)
stopline_script_test(particles particles RANKS 4 PROGRAM ${programs}/particles)
stopline_script_test(search search RANKS 4 PROGRAM ${programs}/search 9)
stopline_script_test(table table RANKS 4 PROGRAM ${programs}/table)
add_test(NAME e2e.racing_replay.tag-bounded.long COMMAND racing_replay --by-tag-bounded ${programs}/racing 1000 500 5 4 25)
set_tests_properties(e2e.racing_replay.tag-bounded.long PROPERTIES RESOURCE_LOCK mpi TIMEOUT 7200 LABELS soak)

# What MPI must buffer of marked messages, without and with control messages.
stopline_session_driver(buffered)
add_test(NAME e2e.buffered COMMAND buffered ${programs}/paced)
set_tests_properties(e2e.buffered PROPERTIES TIMEOUT 300 LABELS e2e
    ENVIRONMENT "STOPLINE_FILE_STORE=off") # the test steers each replay through a file

# What an execution follows is made before it starts.
stopline_session_driver(prepared)
add_test(NAME e2e.prepared COMMAND prepared ${programs}/wildcard 4)
set_tests_properties(e2e.prepared PROPERTIES TIMEOUT 300 LABELS e2e)

foreach(name wildcard tasks particles table nobody)
    stopline_script_test(${name}.tag ${name} LAUNCH --rewind rerun --replay-by tag -n 4 ${programs}/${name})
endforeach()
stopline_script_test(search.tag search LAUNCH --rewind rerun --replay-by tag -n 4 ${programs}/search 9)

# Journeys and other messages for the races, in executions by tag.
foreach(how tag tag-bounded)
    add_test(NAME e2e.racing_travel.${how} COMMAND racing_travel ${programs}/wildcard 2)
    add_test(NAME e2e.racing_choice.${how} COMMAND racing_choice ${programs}/racing 1 1 2)
    add_test(NAME e2e.awaited.${how} COMMAND awaited ${programs}/awaits)
    foreach(name racing_travel racing_choice awaited)
        set_tests_properties(e2e.${name}.${how} PROPERTIES TIMEOUT 600 LABELS e2e
            ENVIRONMENT "STOPLINE_REPLAY_BY=${how};STOPLINE_REWIND=rerun")
    endforeach()
endforeach()

# Races found while a job runs against those found in its recording.
stopline_session_driver(race_oracle)

# What a departure says of addresses.
stopline_session_driver(byaddress)
foreach(how shown hidden sent)
    add_test(NAME e2e.byaddress.${how} COMMAND byaddress ${programs}/byaddress ${how})
    set_tests_properties(e2e.byaddress.${how} PROPERTIES TIMEOUT 300 LABELS e2e)
endforeach()
foreach(how shown hidden)
    add_test(NAME e2e.byaddress.${how}.threads COMMAND byaddress ${programs}/byaddress ${how})
    set_tests_properties(e2e.byaddress.${how}.threads PROPERTIES TIMEOUT 300 LABELS e2e
        ENVIRONMENT "BYADDRESS_THREADS=1")
endforeach()
