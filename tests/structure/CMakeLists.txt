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
set_tests_properties(structure.processor PROPERTIES LABELS structure)
add_test(NAME structure.long_sample
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/long_sample_test.py)
set_tests_properties(structure.long_sample PROPERTIES LABELS structure)
add_test(NAME structure.skips COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/skips_test.py)
set_tests_properties(structure.skips PROPERTIES LABELS structure)
add_test(NAME structure.documented_names
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/documented_names_test.py)
set_tests_properties(structure.documented_names PROPERTIES LABELS structure)
