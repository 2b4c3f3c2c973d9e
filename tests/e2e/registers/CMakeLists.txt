# Optimised code: last values, merged variables, origins at registers and crashes, and split DWARF.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(here ${CMAKE_CURRENT_BINARY_DIR})
set(built)
function(registers_program name source)
    stopline_mpi_compiler(compiler ${source})
    stopline_mpi_program(${here}/${name} COMPILER ${compiler} SOURCES programs/${source} OPTIONS ${ARGN})
    set(built ${built} ${here}/${name} PARENT_SCOPE)
endfunction()
registers_program(dropped_O2 dropped.c -O2 -fopenmp)
registers_program(dropped_O3 dropped.c -O3 -fopenmp)
registers_program(dropped_split5 dropped.c -O2 -fopenmp -gdwarf-5 -gsplit-dwarf)
registers_program(dropped_split4 dropped.c -O2 -fopenmp -gdwarf-4 -gsplit-dwarf)
registers_program(dropped_fortran dropped.f90 -O2 -fno-inline)
registers_program(dropped_fortran_O0 dropped.f90)
registers_program(crashes_O0 crashes.cpp -fopenmp -DOMPI_SKIP_MPICXX)
registers_program(crashes_O3 crashes.cpp -O3 -fopenmp -DOMPI_SKIP_MPICXX -fno-stack-protector)
add_custom_target(registers_programs ALL DEPENDS ${built})

stopline_case_tests(registers last_values openmpi ${MPIRUN_OPENMPI} . "calls_and_loops|split_dwarf")
stopline_case_tests(registers crashes openmpi ${MPIRUN_OPENMPI} . "null_pointer")
add_test(NAME e2e.last_values.assignments COMMAND ${CMAKE_COMMAND} -E env STOPLINE_BIN=$<TARGET_FILE_DIR:stopline-seeker>
    $<TARGET_FILE:Python3::Interpreter> -B ${CMAKE_CURRENT_SOURCE_DIR}/assignments_test.py)
set_tests_properties(e2e.last_values.assignments PROPERTIES LABELS "e2e;registers")

stopline_window_test(registers_window_test window_test.cpp)
target_compile_definitions(registers_window_test PRIVATE PROGRAM="${here}/dropped_fortran")
add_dependencies(registers_window_test registers_programs)
add_test(NAME e2e.last_values.window COMMAND registers_window_test)
set_tests_properties(e2e.last_values.window PROPERTIES LABELS "e2e;registers" TIMEOUT 300
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto")
