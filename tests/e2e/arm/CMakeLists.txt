# The core debugger on AArch64. Any other processor cross-compiles it, and runs the same tests under QEMU.
if(NOT STOPLINE_PROCESSOR STREQUAL aarch64)
    add_test(NAME e2e.arm.guest COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/guest_test.py -v)
    set_tests_properties(e2e.arm.guest PROPERTIES LABELS "e2e;arm;long" TIMEOUT 14400 RESOURCE_LOCK mpi
        ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR}")
    return()
endif()

set(folder ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${folder}/misuse COMPILER ${STOPLINE_MPICC} SOURCES programs/misuse.c OPTIONS -mbranch-protection=standard)
stopline_mpi_program(${folder}/misuse_f COMPILER ${STOPLINE_MPIFORT} SOURCES programs/misuse.f90)
stopline_mpi_program(${folder}/crash COMPILER ${STOPLINE_MPICC} SOURCES programs/crash.c OPTIONS -pthread)
stopline_mpi_program(${folder}/signed_frames COMPILER ${STOPLINE_MPICC} SOURCES programs/signed_frames.c
    OPTIONS -mbranch-protection=standard)
stopline_mpi_program(${folder}/tickets COMPILER ${STOPLINE_MPICXX} SOURCES programs/tickets.cpp OPTIONS -fopenmp)
stopline_mpi_program(${folder}/tickets_locked COMPILER ${STOPLINE_MPICXX} SOURCES programs/tickets.cpp OPTIONS -fopenmp -DLOCKED)
add_custom_target(arm_programs ALL
    DEPENDS ${folder}/misuse ${folder}/misuse_f ${folder}/crash ${folder}/signed_frames ${folder}/tickets
        ${folder}/tickets_locked)

file(STRINGS core_test.py names REGEX "^    def test_")
list(TRANSFORM names REPLACE "^    def test_([a-z0-9_]+).*" "\\1")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS core_test.py)
foreach(name IN LISTS names)
    add_test(NAME e2e.arm.${name} COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/core_test.py Tests.test_${name})
    set_tests_properties(e2e.arm.${name} PROPERTIES LABELS "e2e;arm;quick" RESOURCE_LOCK mpi
        ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR}")
endforeach()
