# The transcripts of the manual.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(manual transcripts openmpi ${MPIRUN_OPENMPI} . "guide_tutorial|comparison_is_strict|every_page_is_performed")
