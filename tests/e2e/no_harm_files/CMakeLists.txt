# Stopline replaces none of the user's files, keeps the evidence of earlier jobs, and writes values privately.
# The tests compile their own programs.
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(quick "tables_.*|record_.*|reports_.*|transcripts|links_and_streams")
if(STOPLINE_GUI)
    stopline_case_tests(no_harm output_guard openmpi ${MPIRUN_OPENMPI} . "${quick}")
endif()
stopline_case_tests(no_harm earlier_runs openmpi ${MPIRUN_OPENMPI} . "saved_crash_.*|killed_.*")
stopline_case_tests(no_harm job_files openmpi ${MPIRUN_OPENMPI} . "fortified_dprintf|aliases_.*|stripped_.*")
