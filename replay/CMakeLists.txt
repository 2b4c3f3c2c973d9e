# Includes point down the list in resources/docs/internals/folders.md. The lowest folder comes first here.
find_package(PkgConfig REQUIRED)

find_package(OpenSSL 1.1.1 REQUIRED)
stopline_component(stopline_protocol protocol USES stopline_diagnostics stopline_processor stopline_quantities stopline_trace_format OpenSSL::SSL)
stopline_component(stopline_host protocol/host USES stopline_environment stopline_debuginfo stopline_protocol)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
stopline_component(stopline_history_files protocol/history USES stopline_host PRIVATE PkgConfig::ZSTD)

add_subdirectory(agent)
if(STOPLINE_SEEKER)
    add_subdirectory(seeker)
endif()
add_subdirectory(model)
add_subdirectory(debugger)
add_subdirectory(analyses)
stopline_library_name(stopline_replay stopline_session stopline_inspect stopline_export stopline_report stopline_qt)
