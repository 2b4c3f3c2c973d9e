# Faults of gdb that must not reach the user. `gdb` in this folder of the build imitates other processors.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)

set(here ${CMAKE_CURRENT_BINARY_DIR})
find_program(REAL_GDB gdb)
configure_file(gdb.in gdb @ONLY)
add_library(imitation MODULE imitation.c)
target_link_libraries(imitation PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(imitation PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${here})

stopline_mpi_program(${here}/calls COMPILER ${STOPLINE_MPICC} SOURCES programs/calls.c)
stopline_mpi_program(${here}/vectors COMPILER ${STOPLINE_MPICC} SOURCES ../inspect/programs/vectors.c)
stopline_mpi_program(${here}/lost_argument COMPILER ${STOPLINE_MPIFORT} SOURCES programs/lost_argument.f90
    OPTIONS -O2 -fno-inline -fno-ipa-sra -fno-ipa-cp)
stopline_mpi_program(${here}/lost_string COMPILER ${STOPLINE_MPIFORT} SOURCES programs/lost_string.f90 OPTIONS -O2)
add_custom_target(gdb_faults_programs ALL DEPENDS imitation ${here}/calls ${here}/vectors ${here}/lost_argument
    ${here}/lost_string)

stopline_case_tests(gdb_faults gdb_faults openmpi ${MPIRUN_OPENMPI} .
    "calls_with_amx|calls_without_the_library|vectors_on_amd|lost_argument|lost_string|endless_read")
