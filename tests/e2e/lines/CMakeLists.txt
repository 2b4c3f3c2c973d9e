# The lines and values that the questions name, and chains that must go on.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
stopline_case_tests(lines lines openmpi ${MPIRUN_OPENMPI} . "branches|writes")
stopline_case_tests(lines judged openmpi ${MPIRUN_OPENMPI} . "optimised_cxx|false_answers")
stopline_case_tests(lines real openmpi ${MPIRUN_OPENMPI} . "outcomes_of_walks")
stopline_case_tests(lines resolver openmpi ${MPIRUN_OPENMPI} . "agreement_in_a_template")
add_test(NAME e2e.false_answers COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/false_answers_test.py)
set_tests_properties(e2e.false_answers PROPERTIES LABELS "e2e;lines")
