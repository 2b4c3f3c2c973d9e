set(folder ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${folder}/cells COMPILER ${STOPLINE_MPICXX} SOURCES programs/cells.cpp OPTIONS -fopenmp -DOMPI_SKIP_MPICXX)
stopline_mpi_program(${folder}/fields COMPILER ${STOPLINE_MPIFORT} SOURCES programs/fields.f90)
stopline_mpi_program(${folder}/waits COMPILER ${STOPLINE_MPICC} SOURCES programs/waits.c)
stopline_mpi_program(${folder}/vectors COMPILER ${STOPLINE_MPICC} SOURCES programs/vectors.c)
stopline_mpi_program(${folder}/labels COMPILER ${STOPLINE_MPICC} SOURCES programs/labels.c)
stopline_mpi_program(${folder}/plate COMPILER ${STOPLINE_MPICC} SOURCES programs/plate.c)
stopline_mpi_program(${folder}/apart COMPILER ${STOPLINE_MPICC} SOURCES programs/apart.c)
stopline_mpi_program(${folder}/overlap COMPILER ${STOPLINE_MPICC} SOURCES programs/overlap.c)
stopline_mpi_program(${folder}/beyond COMPILER ${STOPLINE_MPIFORT} SOURCES programs/beyond.f90)
stopline_mpi_program(${folder}/beyond_checked COMPILER ${STOPLINE_MPIFORT} SOURCES programs/beyond.f90 OPTIONS -fcheck=bounds)
add_custom_target(stopline_inspect_programs ALL
    DEPENDS ${folder}/vectors ${folder}/cells ${folder}/fields ${folder}/waits ${folder}/labels ${folder}/plate ${folder}/overlap
        ${folder}/beyond ${folder}/beyond_checked ${folder}/apart)

set(environment "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};QT_QPA_PLATFORM=offscreen")
foreach(name verbs prompt external json)
    add_test(NAME e2e.inspect.${name} COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
endforeach()

include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
stopline_case_tests(inspect gdb_habits openmpi ${MPIRUN_OPENMPI} . "sample_session|breakpoints|edits_are_repeated")
stopline_case_tests(inspect typed_input openmpi ${MPIRUN_OPENMPI} . ".*")
stopline_case_tests(inspect moments openmpi ${MPIRUN_OPENMPI} . "whole_array_and_align")

# The real window on a real job.
stopline_window_test(inspect_window_test window_test.cpp)
target_compile_definitions(inspect_window_test PRIVATE PROGRAMS="${folder}" SAMPLES="${CMAKE_CURRENT_SOURCE_DIR}")
add_test(NAME e2e.inspect.window COMMAND inspect_window_test settingsOfTheFirstReleaseLoad cxx fortran)
add_test(NAME e2e.inspect.window_whole_array COMMAND inspect_window_test wholeArrayOverTime
    offersNoAlignmentThatMovesNothing)
add_test(NAME e2e.inspect.window_attach COMMAND inspect_window_test attachesFromTheMenu)
add_test(NAME e2e.inspect.window_crash_banner COMMAND inspect_window_test crashBannerReturnsFromADebugBuild)
set_tests_properties(e2e.inspect.window_crash_banner e2e.inspect.window_whole_array e2e.inspect.window_attach
    PROPERTIES LABELS "inspect;long" TIMEOUT 300 ENVIRONMENT "${environment}")

set_tests_properties(e2e.inspect.verbs e2e.inspect.prompt e2e.inspect.external e2e.inspect.json e2e.inspect.window
    PROPERTIES LABELS "e2e;inspect" TIMEOUT 300 ENVIRONMENT "${environment}")
