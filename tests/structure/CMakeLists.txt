get_property(components GLOBAL PROPERTY STOPLINE_COMPONENTS)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/components.txt "${components}")
add_test(NAME structure.layering
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/layering_test.py ${PROJECT_SOURCE_DIR} components.txt)
set_tests_properties(structure.layering PROPERTIES LABELS structure)
