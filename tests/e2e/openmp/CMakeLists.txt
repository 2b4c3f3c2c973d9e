# OpenMP programs behave as in a plain run.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(threads openmp openmpi ${MPIRUN_OPENMPI} .
    "copyprivate|region_in_a_constructor|heap_keeps_its_room|stack_of_nested_tasks|wrappers_leave_the_callers_frame_alone|untied_polling|ordered_on_libomp|run_on_after_an_undo|random_programs")
stopline_case_tests(threads atomics openmpi ${MPIRUN_OPENMPI} . "reductions_and_queue|effects_and_switch|busy_sites.*")
