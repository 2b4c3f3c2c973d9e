set(folder ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${folder}/crowd COMPILER ${STOPLINE_MPICC} SOURCES programs/crowd.c OPTIONS -pthread)
stopline_mpi_program(${folder}/crowd_optimised COMPILER ${STOPLINE_MPICC} SOURCES programs/crowd.c OPTIONS -pthread -O2)
stopline_mpi_program(${folder}/crowd_fortran COMPILER ${STOPLINE_MPIFORT} SOURCES programs/crowd.f90)
stopline_mpi_program(${folder}/probing COMPILER ${STOPLINE_MPICC} SOURCES programs/probing.c OPTIONS -O2)
stopline_mpi_program(${folder}/new_tags COMPILER ${STOPLINE_MPICC} SOURCES programs/new_tags.c)
stopline_mpi_program(${folder}/idle COMPILER ${STOPLINE_MPICC} SOURCES programs/idle.c)
stopline_mpi_program(${folder}/sleepy_ring COMPILER ${STOPLINE_MPICC} SOURCES programs/sleepy_ring.c)
stopline_mpi_program(${folder}/relay_steps COMPILER ${STOPLINE_MPICC} SOURCES programs/relay_steps.c)
stopline_mpi_program(${folder}/handled_signal COMPILER ${STOPLINE_MPICC} SOURCES programs/handled_signal.c)
add_custom_target(stopline_scale_programs ALL DEPENDS ${folder}/handled_signal
    ${folder}/crowd ${folder}/crowd_optimised ${folder}/crowd_fortran
    ${folder}/probing ${folder}/new_tags ${folder}/idle ${folder}/sleepy_ring ${folder}/relay_steps)
stopline_python_tests(on_demand TIMEOUT 300)

add_library(stopline_simulated_hosts STATIC simulated/simulated_hosts.cpp)
target_sources(stopline_simulated_hosts PRIVATE simulated/simulated_agents.cpp simulated/simulated_gdb.cpp)
target_link_libraries(stopline_simulated_hosts PUBLIC stopline_protocol stopline_trace_reader Qt6::Network
    PRIVATE stopline_debuginfo stopline_process stopline_warnings stopline_sanitizers)
target_compile_options(stopline_simulated_hosts PRIVATE -O1) # It answers for all ranks of a job.
add_executable(simulated_launcher simulated/simulated_launcher.cpp simulated/patterns.cpp simulated/long_halo.cpp)
target_link_libraries(simulated_launcher PRIVATE stopline_simulated_hosts stopline_warnings stopline_sanitizers)
target_compile_options(simulated_launcher PRIVATE -O2) # It lists all members of MPI_COMM_WORLD for each rank.
set_target_properties(simulated_launcher PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${folder})
stopline_python_tests(many_ranks TIMEOUT 300)
stopline_python_tests(partial_load TIMEOUT 300)

stopline_window_test(folded_window_test folded_window_test.cpp ../daily/laptop_window.h)
target_compile_definitions(folded_window_test PRIVATE SOURCES="${CMAKE_CURRENT_SOURCE_DIR}/programs" PROGRAMS="${folder}")
stopline_for_long_tests(folded_window_test)
add_test(NAME e2e.many_ranks.window_goes_back COMMAND folded_window_test goesBackWithRealRanks)
add_test(NAME e2e.many_ranks.window_finds_the_odd_rank COMMAND folded_window_test findsTheOddOneOfSimulatedRanks)
add_test(NAME e2e.many_ranks.window_loads_earlier_events COMMAND folded_window_test loadsEarlierEvents)
set_tests_properties(e2e.many_ranks.window_goes_back e2e.many_ranks.window_finds_the_odd_rank
    e2e.many_ranks.window_loads_earlier_events PROPERTIES
    LABELS "many_ranks;long" TIMEOUT 900 RUN_SERIAL ON
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto;QTEST_FUNCTION_TIMEOUT=900000;FONTCONFIG_FILE=${PROJECT_SOURCE_DIR}/tests/gui/fonts.conf")
