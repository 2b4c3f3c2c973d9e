stopline_component(stopline_diagnostics diagnostics)
target_compile_definitions(stopline_diagnostics PRIVATE STOPLINE_ASSERTIONS=$<BOOL:${STOPLINE_ASSERTIONS}>)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBDW REQUIRED IMPORTED_TARGET libdw>=0.188 libelf)
# The agent links only the two files that stay alone, so it loads libelf but not libdw.
stopline_component(stopline_image image USES stopline_trace_format PRIVATE PkgConfig::LIBDW ALONE elf_file.cpp process_maps.cpp)
stopline_component(stopline_mi mi QT core)
stopline_component(stopline_gdb gdb QT core USES stopline_diagnostics stopline_mi ALONE gdb_session_data.cpp gdb_session_parts.cpp)
find_package(OpenSSL 1.1.1 REQUIRED)
stopline_component(stopline_protocol protocol USES stopline_diagnostics stopline_trace_format OpenSSL::SSL)
# A rank's process, program file and mapping. The agent uses them, and so does the debugger after an agent has died.
stopline_component(stopline_host host USES stopline_image stopline_protocol Threads::Threads)
target_compile_definitions(stopline_host PRIVATE STOPLINE_VERSION="${PROJECT_VERSION}")
stopline_component(stopline_link link QT core USES stopline_trace_reader stopline_gdb stopline_host Qt6::Network)
stopline_component(stopline_launcher launcher QT core USES stopline_mi stopline_protocol)
stopline_library_name(stopline_gdbmi stopline_link stopline_launcher stopline_qt)

file(GLOB agent_sources CONFIGURE_DEPENDS agent/*.cpp agent/*.h)
add_executable(stopline-agent ${agent_sources})
set_target_properties(stopline-agent PROPERTIES UNITY_BUILD ${STOPLINE_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 0)
target_link_libraries(stopline-agent PRIVATE stopline_files stopline_host stopline_warnings stopline_sanitizers)
# It runs on compute nodes too: ask for as little as possible there.
target_link_options(stopline-agent PRIVATE LINKER:--as-needed)
if(NOT STOPLINE_SANITIZE)
    target_link_options(stopline-agent PRIVATE -static-libstdc++ -static-libgcc)
endif()

# The agent starts the seeker at the first reverse command.
pkg_check_modules(CAPSTONE REQUIRED capstone>=4.0.2)
# With the static library, the ranks' hosts need no Capstone.
find_library(STOPLINE_CAPSTONE_LIBRARY NAMES libcapstone.a capstone HINTS ${CAPSTONE_LIBRARY_DIRS} REQUIRED)
find_path(STOPLINE_CAPSTONE_HEADERS capstone.h PATH_SUFFIXES capstone HINTS ${CAPSTONE_INCLUDE_DIRS} REQUIRED)
stopline_component(stopline_flow flow PRIVATE ${STOPLINE_CAPSTONE_LIBRARY})
target_include_directories(stopline_flow SYSTEM PRIVATE ${STOPLINE_CAPSTONE_HEADERS})
stopline_component(stopline_probe probe USES stopline_flow stopline_host)
stopline_component(stopline_seeker seeker USES stopline_probe)
add_executable(stopline-seeker seeker/main/seeker_main.cpp)
target_link_libraries(stopline-seeker PRIVATE stopline_seeker stopline_warnings stopline_sanitizers)
add_dependencies(stopline-agent stopline-seeker)
