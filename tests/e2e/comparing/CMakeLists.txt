# Comparing a bad run with a good one.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)

set(built)
macro(comparing_program output compiler source)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${output})
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${output} COMPILER ${compiler} SOURCES programs/${source} OPTIONS ${ARGN})
endmacro()

comparing_program(openmpi/drift ${STOPLINE_MPICC} drift.c)
comparing_program(openmpi/drift_other ${STOPLINE_MPICC} drift.c -O2 -DOTHER_LINES)
comparing_program(openmpi/forms ${STOPLINE_MPICC} forms.c)
comparing_program(openmpi/halo_one_short ${STOPLINE_MPICC} halo_one_short.c)
stopline_case_tests(comparing diff openmpi ${MPIRUN_OPENMPI} . "values_and_tolerances|rank_counts|debugging_run")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    comparing_program(mpich/forms ${STOPLINE_MPICC_MPICH} forms.c -Wno-stringop-overflow)
    stopline_case_tests(comparing diff mpich ${STOPLINE_MPIRUN_MPICH} "messages|collectives" "")
endif()
add_custom_target(comparing_programs ALL DEPENDS ${built})

find_package(Qt6 6.4 REQUIRED COMPONENTS Test)
add_executable(comparing_window_test window_test.cpp)
set_target_properties(comparing_window_test PROPERTIES AUTOMOC ON)
target_link_libraries(comparing_window_test PRIVATE stopline_app stopline_replay Qt6::Test stopline_warnings stopline_sanitizers)
target_compile_definitions(comparing_window_test PRIVATE STOPLINE="$<TARGET_FILE:stopline>"
    DRIFT="${CMAKE_CURRENT_BINARY_DIR}/openmpi/drift")
add_test(NAME e2e.diff.window COMMAND comparing_window_test)
set_tests_properties(e2e.diff.window PROPERTIES LABELS "e2e;comparing" TIMEOUT 300
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen;STOPLINE_REWIND=auto")
