# What the commands do with names, files and memory.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(built)
file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} programs/*.c)
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    list(APPEND built ${CMAKE_CURRENT_BINARY_DIR}/${name})
    stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/${name} COMPILER ${STOPLINE_MPICC} SOURCES ${source})
endforeach()
add_custom_target(front_end_programs ALL DEPENDS ${built})

stopline_case_tests(front_end concurrent openmpi ${MPIRUN_OPENMPI} . "records|checks|abandoned_name")
stopline_case_tests(front_end keeps_job openmpi ${MPIRUN_OPENMPI} . ".*")
stopline_case_tests(front_end cut_diff openmpi ${MPIRUN_OPENMPI} . "stored_recording|difference_before_the_cut")
stopline_case_tests(front_end latin1 openmpi ${MPIRUN_OPENMPI} . "record_and_replay|small_original|re_execution|check|refusal")
stopline_case_tests(front_end history_size openmpi ${MPIRUN_OPENMPI} . "limit")
stopline_case_tests(front_end advice openmpi ${MPIRUN_OPENMPI} . ".*")
