# Kernels, containers, launchers, MPIs and compilers of other sites. limits.md says which of them are imitated.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

stopline_case_tests(sites isolation openmpi ${MPIRUN_OPENMPI} . "yama_behind_a_script|check_in_a_user_namespace|doctor")
stopline_case_tests(sites software openmpi ${MPIRUN_OPENMPI} . "python_module|terminal_request")
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    stopline_case_tests(sites launchers mpich ${STOPLINE_MPIRUN_MPICH} . "pals|flux")
    stopline_case_tests(sites vendors mpich ${STOPLINE_MPIRUN_MPICH} . "unknown_mpi|event_queue")
    stopline_case_tests(sites new_python mpich ${STOPLINE_MPIRUN_MPICH} . "")
    stopline_case_tests(sites flang mpich ${STOPLINE_MPIRUN_MPICH} . "")
    stopline_case_tests(sites standard mpich ${STOPLINE_MPIRUN_MPICH} . "")
endif()
