# CTest includes this file, so every test inherits the settings of mpi.env.
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/mpi.env settings REGEX "^[A-Z]")
foreach(setting IN LISTS settings)
    string(REGEX MATCH "^([^=]+)=(.*)$" setting "${setting}")
    if(NOT DEFINED ENV{${CMAKE_MATCH_1}})
        set(ENV{${CMAKE_MATCH_1}} "${CMAKE_MATCH_2}")
    endif()
endforeach()

# All launchers of Open MPI 4.1 share one session directory. One that ends removes it if it is empty, and one that starts
# at that moment fails in mkdir. A subdirectory keeps it in place for tests that run in parallel.
execute_process(COMMAND sh -c [[umask 077 && mkdir -p "${TMPDIR:-/tmp}/ompi.$(uname -n | cut -d. -f1).$(id -u)/stopline-tests"]])
