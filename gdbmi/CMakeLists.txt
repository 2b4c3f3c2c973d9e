stopline_component(stopline_mi mi QT core)
stopline_component(stopline_gdb gdb QT core USES stopline_mi ALONE gdb_session_data.cpp gdb_session_parts.cpp)
stopline_component(stopline_protocol protocol USES stopline_trace_format)
# A rank's process, program file and mapping. The agent uses them, and so does the debugger after an agent has died.
stopline_component(stopline_host host USES stopline_protocol Threads::Threads)
target_compile_definitions(stopline_host PRIVATE STOPLINE_VERSION="${PROJECT_VERSION}")
stopline_component(stopline_link link QT core USES stopline_gdb stopline_host Qt6::Network)
stopline_component(stopline_launcher launcher QT core USES stopline_mi stopline_protocol)
stopline_library_name(stopline_gdbmi stopline_link stopline_launcher stopline_qt)

file(GLOB agent_sources CONFIGURE_DEPENDS agent/*.cpp agent/*.h)
add_executable(stopline-agent ${agent_sources})
set_target_properties(stopline-agent PROPERTIES UNITY_BUILD ${STOPLINE_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 0)
set_property(SOURCE agent/agent_modules.cpp PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(stopline-agent PRIVATE stopline_files stopline_host stopline_warnings stopline_sanitizers)
# It runs on compute nodes too: ask for as little as possible there.
if(NOT STOPLINE_SANITIZE)
    target_link_options(stopline-agent PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
endif()
