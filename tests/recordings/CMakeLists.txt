# One folder per released format. Each .info file is the output of `stopline info` of the release that wrote the sample.
# Flight recordings, histories and their parts lack their images and libraries, because those are third-party code.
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

add_test(NAME released.tags_in_blocks COMMAND Python3::Interpreter -B blocks_test.py $<TARGET_FILE:stopline>
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(released.tags_in_blocks PROPERTIES LABELS recording TIMEOUT 240)

add_test(NAME released.library_protocol COMMAND Python3::Interpreter -B protocol_test.py ${CMAKE_CXX_COMPILER}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(released.library_protocol PROPERTIES LABELS "recording;flight" TIMEOUT 120)

# The first test of each release builds it from the Git history, which takes several minutes.
function(stopline_release_tests release)
    foreach(method IN LISTS ARGN)
        add_test(NAME earlier.${release}.${method} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
            COMMAND Python3::Interpreter -B earlier_release_test.py Tests.test_${method})
        set_tests_properties(earlier.${release}.${method} PROPERTIES LABELS "recording;long" TIMEOUT 3600 RUN_SERIAL ON
            SKIP_REGULAR_EXPRESSION "skipped=1"
            ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_LAUNCHER=${MPIRUN_OPENMPI};TEST_RELEASE=${release}")
    endforeach()
endfunction()

if(STOPLINE_PROCESSOR STREQUAL x86_64)
    set(flight flight_recording flight_recording_of_python)
    stopline_release_tests(0.2.0 ${flight})
    stopline_release_tests(0.4.0 ${flight} saved_run)
    stopline_release_tests(0.6.0 ${flight} saved_run)
    stopline_release_tests(0.7.0 ${flight} saved_run history_is_replayed history_opens_whole extracted_part)
endif()
