# Programs with foreign memory, names and address spaces run as they do without Stopline.
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

function(foreign_tests topic quick)
    stopline_case_tests(foreign ${topic} openmpi ${MPIRUN_OPENMPI} . "${quick}")
    if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH AND STOPLINE_MPIFORT_MPICH)
        stopline_case_tests(foreign ${topic} mpich ${STOPLINE_MPIRUN_MPICH} . "")
    endif()
endfunction()

foreign_tests(gpu "debugger|record_and_check|context_with_host_buffers|driver_without_context|invalid_buffer")
foreign_tests(names "plugin_with_fortran_name|weak_references|lookups_of_a_wheel|late_fortran|profiling_layer")
foreign_tests(address_space "limit|legacy_layout")
stopline_case_tests(foreign large_files openmpi ${MPIRUN_OPENMPI} . "index_is_built_once")
foreign_tests(own_faults "record_and_check|debugger|faults_of_the_program")
foreign_tests(interposition "all_versions|old_versions|blocked_calls")
