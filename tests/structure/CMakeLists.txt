get_property(components GLOBAL PROPERTY STOPLINE_COMPONENTS)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/components.txt "${components}")
get_property(folders GLOBAL PROPERTY STOPLINE_PRELOAD_FOLDERS)
get_property(objects GLOBAL PROPERTY STOPLINE_PRELOAD_OBJECTS)
file(GENERATE OUTPUT preload.txt CONTENT "${folders}\n${objects}")
add_test(NAME structure.layering
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/layering_test.py ${PROJECT_SOURCE_DIR} components.txt preload.txt)
add_test(NAME structure.machine COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/machine_test.py ${PROJECT_SOURCE_DIR})
set_tests_properties(structure.layering structure.machine PROPERTIES LABELS structure)
add_test(NAME structure.processor COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/processor_test.py ${PROJECT_SOURCE_DIR})
add_test(NAME structure.processes COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/processes_test.py ${PROJECT_SOURCE_DIR})
add_test(NAME structure.owners COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/owners_test.py ${PROJECT_SOURCE_DIR})
set_tests_properties(structure.processor structure.processes structure.owners PROPERTIES LABELS structure)
add_test(NAME structure.long_sample
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/long_sample_test.py)
add_test(NAME structure.long_results
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/long_results_test.py)
set_tests_properties(structure.long_sample structure.long_results PROPERTIES LABELS structure)
add_test(NAME structure.statement_rules
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/statement_rules_test.py)
set_tests_properties(structure.statement_rules PROPERTIES LABELS structure)
add_test(NAME structure.skips COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/skips_test.py)
set_tests_properties(structure.skips PROPERTIES LABELS structure)
add_test(NAME structure.documented_names
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/documented_names_test.py)
set_tests_properties(structure.documented_names PROPERTIES LABELS structure)
add_test(NAME structure.manual_links COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/manual_links_test.py)
set_tests_properties(structure.manual_links PROPERTIES LABELS structure)
add_test(NAME structure.manual_text COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/manual_text_test.py)
set_tests_properties(structure.manual_text PROPERTIES LABELS structure)
add_test(NAME structure.gdb_package COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/gdb_package_test.py)
set_tests_properties(structure.gdb_package PROPERTIES LABELS structure)
add_test(NAME structure.build_jobs COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/build_jobs_test.py)
add_test(NAME structure.build_rules
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/build_rules_test.py ${CMAKE_BINARY_DIR})
set_tests_properties(structure.build_jobs structure.build_rules PROPERTIES LABELS structure)
add_test(NAME structure.survey_has_every_verb
    COMMAND Python3::Interpreter -B ${PROJECT_SOURCE_DIR}/tests/bench/survey/survey.py $<TARGET_FILE:stopline> small --check)
set_tests_properties(structure.survey_has_every_verb PROPERTIES LABELS structure)
