# A long history that can be relied on: threads in its parts, its times, its budget, and the defaults of a part.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/tests/e2e/case_tests.cmake)

set(here ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${here}/threads COMPILER ${STOPLINE_MPICC} SOURCES programs/threads.c OPTIONS -fopenmp -pthread)
stopline_mpi_program(${here}/odd_job COMPILER ${STOPLINE_MPICC} SOURCES programs/odd_job.c OPTIONS -pthread)
stopline_mpi_program(${here}/odd_host.so COMPILER ${CMAKE_C_COMPILER} SOURCES programs/odd_host.c
    OPTIONS -shared -fPIC LIBRARIES -ldl)
set(built ${here}/threads ${here}/odd_job ${here}/odd_host.so)
if(STOPLINE_MPIFORT)
    stopline_mpi_program(${here}/stops COMPILER ${STOPLINE_MPIFORT} SOURCES programs/stops.f90)
    list(APPEND built ${here}/stops)
endif()
add_custom_target(whole_sound_programs ALL DEPENDS ${built})

stopline_case_tests(history threaded_parts openmpi ${MPIRUN_OPENMPI} . openmp)
stopline_case_tests(history sound_history openmpi ${MPIRUN_OPENMPI} . rebuild_after_a_good_exit)
