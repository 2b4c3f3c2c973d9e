file(GLOB support CONFIGURE_DEPENDS support/*.cpp)
add_library(stopline_timeline_testing STATIC ${support})
target_link_libraries(stopline_timeline_testing PUBLIC stopline_order PRIVATE stopline_warnings stopline_sanitizers)
# The simulator and the brute-force oracles do most of the work of the property tests.
target_compile_options(stopline_timeline_testing PRIVATE -O1)

stopline_unit_tests(replay_tests
    FOLDERS model/symbols model/timeline model/summaries model/message_races model/order model/describe model/recording
        debugger/job debugger/rewind debugger/session debugger/session/language debugger/session/inspect debugger/session/steps
        analyses/checks/findings
    SOURCES model/message_races/races_oracle.cpp model/message_races/races_oracle_program.cpp model/message_races/races_oracle_replay.cpp
    LIBRARIES stopline_replay stopline_timeline_testing
    ALONE order/order_marks_test.cpp message_races/found_races_test.cpp message_races/races_random_test.cpp recording/recording_test.cpp
        recording/replay_logs_maker_test.cpp)
set_property(SOURCE debugger/session/language/language_test.cpp PROPERTY COMPILE_DEFINITIONS
    EXPRESSION_TABLE="${CMAKE_CURRENT_SOURCE_DIR}/debugger/session/language/expressions.txt")

stopline_unit_tests(over_time_tests FOLDERS debugger/session/over_time LIBRARIES stopline_session_over_time)

stopline_unit_tests(compare_tests FOLDERS analyses/comparison LIBRARIES stopline_compare stopline_expression)

stopline_unit_tests(parting_tests FOLDERS model/source_versions analyses/comparison/differences analyses/explain LIBRARIES stopline_explain stopline_timeline_testing)
stopline_unit_tests(files_tests FOLDERS debugger/files LIBRARIES stopline_file_protection)
add_executable(file_actor debugger/files/file_actor.c)
add_dependencies(files_tests stopline_mpi_openmpi file_actor)
set_property(SOURCE debugger/files/file_store_test.cpp debugger/files/publishing_model_test.cpp PROPERTY COMPILE_DEFINITIONS
    STOPLINE_PRELOAD="$<TARGET_FILE:stopline_mpi_openmpi>" FILE_ACTOR="$<TARGET_FILE:file_actor>"
    RANDOM_FILE_OPERATIONS="${CMAKE_CURRENT_SOURCE_DIR}/debugger/files/random_operations.py")

stopline_unit_tests(agent_tests FOLDERS protocol protocol/host debugger/link debugger/launcher agent agent/plans
    ALONE agent/kill_test.cpp SOURCES agent/window.cpp
    LIBRARIES stopline_link stopline_launcher stopline_agent_plans stopline_qt)
add_subdirectory(agent)

stopline_unit_tests(history_tests FOLDERS protocol/history agent/ledger LIBRARIES stopline_ledger PkgConfig::ZSTD)
target_compile_definitions(history_tests PRIVATE SAMPLES="${PROJECT_SOURCE_DIR}/tests/recordings")

stopline_unit_tests(log_files_tests FOLDERS agent/logs
    SOURCES ${PROJECT_SOURCE_DIR}/replay/agent/logs/data_log_files.cpp LIBRARIES stopline_history_files)
set_target_properties(log_files_tests PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # they define `slots`

add_subdirectory(seeker)
add_subdirectory(model/symbols)
set_source_files_properties(model/message_races/races_oracle.cpp model/recording/varying_recording_test.cpp
    PROPERTIES COMPILE_OPTIONS -O1 SKIP_PRECOMPILE_HEADERS ON)

add_test(NAME PublishingModel.OnASmallDisk COMMAND ${PROJECT_SOURCE_DIR}/tests/e2e/with_small_disk sh -c
    "STOPLINE_TEST_SMALL_DISK=$STOPLINE_MAP_DIRECTORY STOPLINE_TEST_FIRST_SEED=1000 \"$0\" --gtest_filter=PublishingModel.*"
    $<TARGET_FILE:files_tests>)
set_tests_properties(PublishingModel.OnASmallDisk PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300 LABELS "unit;replay;debugger;files")
