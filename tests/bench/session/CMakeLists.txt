add_executable(session_bench session_bench.cpp)
target_link_libraries(session_bench PRIVATE stopline_replay stopline_qt stopline_warnings stopline_sanitizers)

add_executable(bench_prepare bench_prepare.cpp)
target_link_libraries(bench_prepare PRIVATE stopline_replay stopline_qt stopline_warnings stopline_sanitizers)
set_target_properties(bench_prepare PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

add_executable(bench_end bench_end.cpp)
target_link_libraries(bench_end PRIVATE stopline_replay stopline_qt stopline_warnings stopline_sanitizers)
set_target_properties(bench_end PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(STOPLINE_GUI)
    add_executable(bench_source bench_source.cpp)
    target_link_libraries(bench_source PRIVATE stopline_app stopline_replay stopline_warnings stopline_sanitizers)
    set_target_properties(bench_source PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
endif()
