# Benchmarks print figures; none is a test.
foreach(folder diagram file_output mi_parser recording_size scale session table1 targets timeline traced_call)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()
