# What ../targets.py needs beside the product.
add_executable(bench_floor bench_floor.cpp)
target_link_libraries(bench_floor PRIVATE stopline_trace_format stopline_warnings)
add_custom_target(bench_targets DEPENDS bench_agents bench_calls bench_floor stopline stopline-agent stopline_mpi_openmpi)
