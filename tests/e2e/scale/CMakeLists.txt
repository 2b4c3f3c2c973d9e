set(folder ${CMAKE_CURRENT_BINARY_DIR})
stopline_mpi_program(${folder}/crowd COMPILER ${STOPLINE_MPICC} SOURCES programs/crowd.c OPTIONS -pthread)
stopline_mpi_program(${folder}/crowd_optimised COMPILER ${STOPLINE_MPICC} SOURCES programs/crowd.c OPTIONS -pthread -O2)
stopline_mpi_program(${folder}/crowd_fortran COMPILER ${STOPLINE_MPIFORT} SOURCES programs/crowd.f90)
stopline_mpi_program(${folder}/probing COMPILER ${STOPLINE_MPICC} SOURCES programs/probing.c OPTIONS -O2)
stopline_mpi_program(${folder}/new_tags COMPILER ${STOPLINE_MPICC} SOURCES programs/new_tags.c)
stopline_mpi_program(${folder}/idle COMPILER ${STOPLINE_MPICC} SOURCES programs/idle.c)
add_custom_target(stopline_scale_programs ALL DEPENDS ${folder}/crowd ${folder}/crowd_optimised ${folder}/crowd_fortran
    ${folder}/probing ${folder}/new_tags ${folder}/idle)
stopline_python_tests(on_demand TIMEOUT 300)

add_library(stopline_simulated_hosts STATIC simulated/simulated_hosts.cpp)
target_link_libraries(stopline_simulated_hosts PUBLIC stopline_protocol stopline_trace_reader Qt6::Network
    PRIVATE stopline_process stopline_warnings stopline_sanitizers)
add_executable(simulated_launcher simulated/simulated_launcher.cpp simulated/patterns.cpp)
target_link_libraries(simulated_launcher PRIVATE stopline_simulated_hosts stopline_warnings stopline_sanitizers)
set_target_properties(simulated_launcher PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${folder})
stopline_python_tests(many_ranks TIMEOUT 300)
