if(CMAKE_Fortran_COMPILER)
    enable_language(Fortran)
endif()

add_executable(fake_rank search/fake_rank.cpp search/fake_library.cpp)
set_source_files_properties(search/fake_rank.cpp PROPERTIES COMPILE_OPTIONS "-O0;-g")
set_source_files_properties(search/fake_library.cpp PROPERTIES COMPILE_OPTIONS -g0)
set_target_properties(fake_rank PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/programs)
target_link_options(fake_rank PRIVATE LINKER:--build-id=0x0123456789abcdef LINKER:-z,now)
stopline_unit_tests(seeker_tests FOLDERS flow memory probe data_races search LIBRARIES stopline_memory stopline_seeker)
target_compile_definitions(seeker_tests PRIVATE FAKE_RANK="$<TARGET_FILE:fake_rank>" AGENT="$<TARGET_FILE:stopline-agent>"
    FAKE_RANK_SOURCE="${CMAKE_CURRENT_SOURCE_DIR}/search/fake_rank.cpp")
add_dependencies(seeker_tests fake_rank stopline-agent)

stopline_unit_tests(numbers_tests FOLDERS numbers LIBRARIES stopline_numbers)

stopline_unit_tests(decoder_tests FOLDERS decoder LIBRARIES stopline_probe)
target_compile_definitions(decoder_tests PRIVATE VECTOR_SAMPLES="${CMAKE_CURRENT_SOURCE_DIR}/decoder/vector_samples.txt")

set(owners)
foreach(language cpp f90)
    if(language STREQUAL f90 AND NOT CMAKE_Fortran_COMPILER)
        continue()
    endif()
    foreach(level O0 O3)
        set(name owners_${language}_${level})
        add_executable(${name} process_state/programs/owners.${language} process_state/programs/ask.c)
        target_compile_options(${name} PRIVATE -${level} -g $<$<COMPILE_LANGUAGE:C>:-fno-builtin>)
        set_target_properties(${name} PROPERTIES
            RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/programs
            Fortran_MODULE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${level})
        list(APPEND owners ${name})
    endforeach()
endforeach()
stopline_unit_tests(verify_tests FOLDERS debug_build process_state LIBRARIES stopline_debug_build stopline_process_state)
target_compile_definitions(verify_tests PRIVATE PROGRAM_DIRECTORY="${CMAKE_CURRENT_BINARY_DIR}/programs"
    $<$<TARGET_EXISTS:owners_f90_O0>:HAVE_FORTRAN>)
add_dependencies(verify_tests ${owners})
