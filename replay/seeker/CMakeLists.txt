# stopline-seeker searches the past of one rank. It runs on the rank's host, so nothing here uses Qt.
# The agent starts the seeker at the first reverse command.
include(${PROJECT_SOURCE_DIR}/resources/cmake/zydis.cmake)

# The mechanisms read code and drive replays. None of them uses a question.
stopline_component(stopline_flow mechanisms/flow USES stopline_processor PRIVATE stopline_zydis)
stopline_component(stopline_names mechanisms/names USES stopline_debuginfo stopline_scanner PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_expression mechanisms/expression USES stopline_flow stopline_names PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_probe mechanisms/probe USES stopline_expression stopline_host)
stopline_component(stopline_line_model mechanisms/lines USES stopline_probe PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_search mechanisms/search GROUPED USES stopline_probe)
stopline_component(stopline_translation mechanisms/translation USES stopline_probe)
stopline_component(stopline_scan mechanisms/scan USES stopline_translation stopline_search)
stopline_component(stopline_condition mechanisms/condition USES stopline_translation stopline_expression PRIVATE PkgConfig::LIBDW)

# Each question answers some requests of the debugger.
stopline_component(stopline_origins questions/origins USES stopline_search)
stopline_component(stopline_registers questions/registers USES stopline_origins)
stopline_component(stopline_seeker questions/dispatch USES stopline_registers)
stopline_component(stopline_description questions/description USES stopline_line_model PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_process_state questions/process_state USES stopline_search PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_python questions/python USES stopline_origins stopline_scan stopline_process_state)
stopline_component(stopline_lines questions/lines USES stopline_line_model stopline_python PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_growth questions/growth USES stopline_process_state PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_numbers questions/numbers USES stopline_scan)
stopline_component(stopline_dependences questions/dependences USES stopline_origins stopline_numbers)
stopline_component(stopline_experiment questions/experiment GROUPED APART inputs USES stopline_dependences stopline_process_state stopline_numbers)
stopline_component(stopline_path questions/path USES stopline_origins stopline_scan PRIVATE ZLIB::ZLIB)
stopline_component(stopline_data_races questions/data_races USES stopline_translation)
stopline_component(stopline_bounds questions/bounds USES stopline_translation stopline_process_state PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_memory questions/memory USES stopline_origins stopline_data_races stopline_bounds)
stopline_component(stopline_peek questions/peek USES stopline_probe stopline_expression PRIVATE PkgConfig::LIBDW)
stopline_component(stopline_debug_build questions/debug_build USES stopline_probe PRIVATE PkgConfig::LIBDW)

# The seeker carries the scripts that it gives to Python probes.
set(scripts "")
foreach(name observer_base observed_calls observed_branches)
    file(READ questions/python/scripts/${name}.py script)
    string(APPEND scripts "${script}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS questions/python/scripts/${name}.py)
endforeach()
file(CONFIGURE OUTPUT python_observers.inc CONTENT "R\"script(@scripts@)script\"\n" @ONLY)
target_include_directories(stopline_python PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

# Their inner loops run for each recorded instruction, and -fPIC alone forbids inlining.
foreach(part scan lines numbers dependences)
    target_compile_options(stopline_${part} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)
endforeach()
add_executable(stopline-seeker main/seeker_main.cpp)
target_link_libraries(stopline-seeker PRIVATE stopline_condition stopline_debug_build stopline_description stopline_experiment stopline_growth stopline_lines stopline_memory stopline_path stopline_peek stopline_seeker stopline_warnings stopline_sanitizers)
stopline_precompile(stopline-seeker standard)
add_dependencies(stopline-agent stopline-seeker)

stopline_join_units(stopline_expression stopline_names)
stopline_join_units(stopline_lines stopline_line_model)
stopline_join_units(stopline_scan stopline_translation stopline_condition stopline_numbers stopline_dependences)
stopline_join_units(stopline_probe stopline_search)
stopline_join_units(stopline_origins stopline_registers stopline_seeker)
stopline_join_units(stopline_experiment stopline_path stopline_peek stopline_debug_build)
