add_executable(bench_agents bench_agents.cpp)
target_link_libraries(bench_agents PRIVATE stopline_replay)
stopline_precompile(bench_agents core)

add_executable(bench_wide bench_wide.cpp)
target_link_libraries(bench_wide PRIVATE stopline_recordings)
stopline_precompile(bench_wide core)

add_executable(bench_hosts bench_hosts.cpp)
target_link_libraries(bench_hosts PRIVATE stopline_replay stopline_simulated_hosts)
stopline_precompile(bench_hosts core)

add_executable(bench_history bench_history.cpp)
target_link_libraries(bench_history PRIVATE stopline_replay)
stopline_precompile(bench_history core)

add_executable(bench_excerpts bench_excerpts.cpp)
target_link_libraries(bench_excerpts PRIVATE stopline_timeline)

add_library(stall_clock MODULE stall_clock.c)
target_link_libraries(stall_clock PRIVATE ${CMAKE_DL_LIBS} stopline_warnings)
