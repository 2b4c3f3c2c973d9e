# One folder per released format. Each .info file is the output of `stopline info` of the release that wrote the sample.
# The flight recording lacks its images and data logs, because images hold third-party code.
file(GLOB samples CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */*.stopline)
foreach(sample IN LISTS samples)
    string(REGEX REPLACE "(.*)/(.*)[.]stopline" "released.\\1.\\2" name ${sample})
    add_test(NAME ${name} COMMAND Python3::Interpreter released_test.py $<TARGET_FILE:stopline> ${sample}
        WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS recording TIMEOUT 120)
    if(sample MATCHES "-data[0-9]+/")
        add_test(NAME ${name}.replay COMMAND Python3::Interpreter replay_test.py $<TARGET_FILE:stopline> ${STOPLINE_MPICC}
            ${CMAKE_CURRENT_SOURCE_DIR}/${sample} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
        set_tests_properties(${name}.replay PROPERTIES LABELS recording TIMEOUT 120 SKIP_RETURN_CODE 77)
    elseif(sample MATCHES "-(sent|values)[0-9]+/")
        add_test(NAME ${name}.replay COMMAND Python3::Interpreter ${CMAKE_MATCH_1}_test.py $<TARGET_FILE:stopline> ${STOPLINE_MPICC}
            ${CMAKE_CURRENT_SOURCE_DIR}/${sample} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
        set_tests_properties(${name}.replay PROPERTIES LABELS recording TIMEOUT 120)
    endif()
endforeach()

add_test(NAME released.library_protocol COMMAND Python3::Interpreter -B protocol_test.py ${CMAKE_CXX_COMPILER}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(released.library_protocol PROPERTIES LABELS "recording;flight" TIMEOUT 120)
