add_library(gdbmi_user SHARED programs/user_library.c)
add_library(gdbmi_plugin MODULE programs/plugin.c)
add_executable(gdbmi_target programs/target.c)
target_link_libraries(gdbmi_target PRIVATE gdbmi_user Threads::Threads ${CMAKE_DL_LIBS})
add_executable(gdbmi_names programs/names.cpp)
add_executable(gdbmi_containers programs/containers.cpp)
set(programs gdbmi_user gdbmi_plugin gdbmi_target gdbmi_names gdbmi_containers)

include(CheckLanguage)
check_language(Fortran)
if(CMAKE_Fortran_COMPILER)
    enable_language(Fortran)
    add_executable(gdbmi_fields programs/fields.f90)
    set_target_properties(gdbmi_fields PROPERTIES LINKER_LANGUAGE Fortran)
    list(APPEND programs gdbmi_fields)
endif()
# What is debugged is built without optimisation whatever the build type, in a folder that is no system's.
set_target_properties(${programs} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/programs
    LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/programs)
foreach(program IN LISTS programs)
    target_compile_options(${program} PRIVATE -O0 -g)
endforeach()

set(definitions
    PROGRAM_SOURCES="${CMAKE_CURRENT_SOURCE_DIR}/programs"
    PROGRAM_DIRECTORY="${CMAKE_CURRENT_BINARY_DIR}/programs"
    STL_PRINTERS="${PROJECT_SOURCE_DIR}/gdbmi/gdb/python/stopline_gdb/values/stl_printers.py"
    TRANSCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}/data"
    $<$<TARGET_EXISTS:gdbmi_fields>:HAVE_FORTRAN>)

stopline_unit_tests(gdbmi_tests FOLDERS tasks mi gdb ALONE gdb/session_test.cpp
    SOURCES gdb/scenes.cpp gdb/transcript_player.cpp LIBRARIES stopline_gdb stopline_qt)
target_compile_definitions(gdbmi_tests PRIVATE ${definitions})
add_dependencies(gdbmi_tests ${programs})

stopline_unit_tests(debuginfo_tests FOLDERS diagnostics process debuginfo source LIBRARIES stopline_expression)
target_compile_definitions(debuginfo_tests PRIVATE FAKE_RANK="$<TARGET_FILE:fake_rank>" AGENT="$<TARGET_FILE:stopline-agent>"
    FAKE_RANK_SOURCE="${PROJECT_SOURCE_DIR}/tests/unit/replay/seeker/search/fake_rank.cpp")
add_dependencies(debuginfo_tests fake_rank stopline-agent)

add_executable(record_transcripts EXCLUDE_FROM_ALL gdb/gdb_fixture.h gdb/record_transcripts.cpp gdb/scenes.cpp gdb/scenes.h)
target_compile_definitions(record_transcripts PRIVATE ${definitions})
target_link_libraries(record_transcripts PRIVATE stopline_gdb stopline_qt stopline_warnings stopline_sanitizers GTest::gtest)
add_dependencies(record_transcripts ${programs})
