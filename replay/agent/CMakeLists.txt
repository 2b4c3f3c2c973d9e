# stopline-agent runs beside each rank, so nothing here uses Qt. The parts that unit tests link are components.
stopline_component(stopline_containment containment USES stopline_host)
stopline_component(stopline_ledger ledger USES stopline_history_files)
stopline_component(stopline_agent_plans plans USES stopline_host)
stopline_join_units(stopline_ledger stopline_agent_plans)

file(GLOB_RECURSE agent_sources CONFIGURE_DEPENDS *.cpp *.h)
list(FILTER agent_sources EXCLUDE REGEX "/replay/agent/(containment|ledger|plans)/")
add_executable(stopline-agent ${agent_sources})
set_target_properties(stopline-agent PROPERTIES UNITY_BUILD ${STOPLINE_UNITY_BUILD})
stopline_compile_apart(stopline-agent replay/agent "history;images;past" ${agent_sources})
target_link_libraries(stopline-agent PRIVATE stopline_agent_plans stopline_containment stopline_files stopline_ledger stopline_trace_reader stopline_warnings stopline_sanitizers ${CMAKE_DL_LIBS})
if(TARGET stopline_headers_standard_light)
    stopline_precompile(stopline-agent standard_light) # its time goes to the kernel, zlib and zstd
else()
    stopline_precompile(stopline-agent standard)
endif()
stopline_join_units(stopline-agent)
# It runs on compute nodes too: ask for as little as possible there.
target_link_options(stopline-agent PRIVATE LINKER:--as-needed)
if(NOT STOPLINE_SANITIZE)
    target_link_options(stopline-agent PRIVATE -static-libstdc++ -static-libgcc)
endif()
