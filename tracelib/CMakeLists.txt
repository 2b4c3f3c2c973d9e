stopline_component(stopline_machine machine/${CMAKE_SYSTEM_PROCESSOR} ALONE machine.cpp wide_hash.cpp)
stopline_component(stopline_trace_format format GROUPED USES stopline_machine ZLIB::ZLIB ALONE codec.cpp)
stopline_component(stopline_trace_reader reader USES stopline_trace_format)
stopline_component(stopline_files files USES stopline_trace_format)
target_include_directories(stopline_files PUBLIC ${PROJECT_SOURCE_DIR})
target_include_directories(stopline_trace_format PUBLIC ${PROJECT_SOURCE_DIR})

add_subdirectory(preload)

# Preloaded into the command of --each-job. It needs no C++ runtime.
add_library(stopline-jobs MODULE jobs/launcher_trap.cpp)
target_include_directories(stopline-jobs PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(stopline-jobs PRIVATE -O2 -g0 -fno-exceptions -fno-rtti -fvisibility=hidden -fno-sanitize=all)
target_link_libraries(stopline-jobs PRIVATE stopline_warnings -Wl,--as-needed)
set_target_properties(stopline-jobs PROPERTIES LINKER_LANGUAGE C)
install(TARGETS stopline-jobs DESTINATION ${STOPLINE_PRIVATE_DIR})
