# The agent, its protocol, the window's end of it, and the launchers' command lines.
find_program(STOPLINE_MPICC NAMES mpicc.openmpi mpicc REQUIRED)

# A program of the user's and a library in place of the recording one: the agent is tested without tracelib.
set(rank_program ${CMAKE_CURRENT_BINARY_DIR}/rank_program)
add_custom_command(OUTPUT ${rank_program}
    COMMAND ${STOPLINE_MPICC} -g -O1 -o ${rank_program} ${CMAKE_CURRENT_SOURCE_DIR}/rank_program.c
    DEPENDS rank_program.c VERBATIM)
add_custom_target(agent_rank_program DEPENDS ${rank_program})

add_library(agent_fake_recorder MODULE fake_recorder.cpp)
target_link_libraries(agent_fake_recorder PRIVATE stopline_warnings ${CMAKE_DL_LIBS})
target_link_options(agent_fake_recorder PRIVATE -static-libstdc++ -static-libgcc)
set_target_properties(agent_fake_recorder PROPERTIES PREFIX "" OUTPUT_NAME libstopline-mpi-openmpi
    LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/fake)
# The agent looks for this name under Open MPI 5.
add_custom_command(TARGET agent_fake_recorder POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E copy $<TARGET_FILE:agent_fake_recorder> ${CMAKE_CURRENT_BINARY_DIR}/fake/libstopline-mpi-openmpi5.so)

# Programs that are linked with libraries of the names and symbols that MPIs have, without any MPI.
set(linked ${CMAKE_CURRENT_BINARY_DIR}/linked)
file(MAKE_DIRECTORY ${linked}/lib)
set(linked_programs)
set(sonames libmpi.so.40 libmpi.so libmpich.so.12 libmpi.so.0 libmpi_gnu.so.12 libmpi_ibm.so.3 libmpi_abi.so.0 libmpi_tool.so.12)
set(families OPEN_MPI MPICH MPICH MPICH MPICH OPEN_MPI OTHER TOOL)
foreach(soname family IN ZIP_LISTS sonames families)
    add_custom_command(OUTPUT ${linked}/${soname}
        COMMAND ${CMAKE_C_COMPILER} -shared -fPIC -DLIBRARY -D${family} -Wl,-soname,${soname} ${CMAKE_CURRENT_SOURCE_DIR}/linked.c
            -o ${linked}/lib/${soname}
        COMMAND ${CMAKE_C_COMPILER} ${CMAKE_CURRENT_SOURCE_DIR}/linked.c ${linked}/lib/${soname} -Wl,-rpath,${linked}/lib
            -o ${linked}/${soname}
        DEPENDS linked.c VERBATIM)
    list(APPEND linked_programs ${linked}/${soname})
endforeach()
add_custom_command(OUTPUT ${linked}/static ${linked}/without
    COMMAND ${CMAKE_C_COMPILER} -DSTATIC ${CMAKE_CURRENT_SOURCE_DIR}/linked.c -o ${linked}/static
    COMMAND ${CMAKE_C_COMPILER} -DWITHOUT ${CMAKE_CURRENT_SOURCE_DIR}/linked.c -o ${linked}/without
    DEPENDS linked.c VERBATIM)
add_custom_target(agent_linked_programs DEPENDS ${linked_programs} ${linked}/static ${linked}/without)

target_compile_definitions(agent_tests PRIVATE
    AGENT_PROGRAM="$<TARGET_FILE:stopline-agent>" RANK_PROGRAM="${rank_program}"
    FUZZ_SEEDS="${PROJECT_SOURCE_DIR}/tests/fuzz/seeds" FAKE_LIBRARIES="${CMAKE_CURRENT_BINARY_DIR}/fake" LINKED_PROGRAMS="${linked}")
add_dependencies(agent_tests stopline-agent agent_rank_program agent_fake_recorder agent_linked_programs)
