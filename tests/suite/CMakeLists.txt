# compare_runs.py compares all programs of a suite with and without the recording library, compare_replays.py recordings
# of programs with their replays, and tour.py takes one job through the debugger; here they are tested themselves.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(run_recorded run_recorded.cpp)
target_link_libraries(run_recorded PRIVATE stopline_trace_reader stopline_warnings stopline_sanitizers)
set_target_properties(run_recorded PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

find_program(MPI_C_COMPILER NAMES mpicc.openmpi mpicc)
find_package(MPI REQUIRED COMPONENTS C)
set(folder ${CMAKE_BINARY_DIR}/tests/suite)
file(MAKE_DIRECTORY ${folder}/same ${folder}/other)
set(programs)
foreach(program same/reduce same/rounds other/differs)
    cmake_path(GET program FILENAME name)
    set(source ../programs/${name}.c)
    if(name STREQUAL differs)
        set(source differs.c)
    endif()
    add_custom_command(OUTPUT ${folder}/${program}
        COMMAND ${MPI_C_COMPILER} -g -O0 -o ${folder}/${program} ${CMAKE_CURRENT_SOURCE_DIR}/${source}
        DEPENDS ${source} VERBATIM)
    list(APPEND programs ${folder}/${program})
endforeach()
add_custom_target(suite_programs ALL DEPENDS ${programs})
add_test(NAME suite.compare_runs
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compare_runs_test.py ${CMAKE_BINARY_DIR}/bin ${folder})
set_tests_properties(suite.compare_runs PROPERTIES TIMEOUT 300)

add_custom_command(OUTPUT ${folder}/later
    COMMAND ${MPI_C_COMPILER} -g -O0 -o ${folder}/later ${CMAKE_CURRENT_SOURCE_DIR}/later.c
    DEPENDS later.c VERBATIM)
add_custom_target(suite_later ALL DEPENDS ${folder}/later)
add_test(NAME suite.compare_replays
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compare_replays_test.py ${CMAKE_BINARY_DIR}/bin
            ${CMAKE_BINARY_DIR}/tests/programs ${folder}/later)
set_tests_properties(suite.compare_replays PROPERTIES TIMEOUT 600 LABELS e2e)

add_custom_command(OUTPUT ${folder}/toured
    COMMAND ${MPI_C_COMPILER} -O2 -s -o ${folder}/toured ${CMAKE_CURRENT_SOURCE_DIR}/toured.c
    DEPENDS toured.c VERBATIM)
add_custom_target(suite_toured ALL DEPENDS ${folder}/toured)
add_test(NAME suite.tour
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/tour_test.py ${CMAKE_BINARY_DIR}/bin ${folder}/toured)
set_tests_properties(suite.tour PROPERTIES TIMEOUT 600 LABELS e2e)
