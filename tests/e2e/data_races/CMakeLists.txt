# For the window's test. The others compile their programs, in many variants.
stopline_mpi_compiler(compiler programs/tasks.c)
stopline_mpi_program(${CMAKE_CURRENT_BINARY_DIR}/tasks COMPILER ${compiler} SOURCES programs/tasks.c OPTIONS -O0 -fopenmp)
add_custom_target(stopline_data_race_programs ALL DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/tasks)

stopline_python_tests(data_races TIMEOUT 600)
