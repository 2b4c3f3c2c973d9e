stopline_component(stopline_machine machine/${CMAKE_SYSTEM_PROCESSOR} ALONE machine.cpp wide_hash.cpp)
stopline_component(stopline_trace_format format GROUPED USES stopline_machine ZLIB::ZLIB ALONE codec.cpp)
stopline_component(stopline_trace_reader reader USES stopline_trace_format)
stopline_component(stopline_files files)
target_include_directories(stopline_files PUBLIC ${PROJECT_SOURCE_DIR})
target_include_directories(stopline_trace_format PUBLIC ${PROJECT_SOURCE_DIR})

add_subdirectory(preload)
