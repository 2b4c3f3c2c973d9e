# CTest includes this file, so every test inherits the settings of mpi.env.
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/mpi.env settings REGEX "^[A-Z]")
foreach(setting IN LISTS settings)
    string(REGEX MATCH "^([^=]+)=(.*)$" setting "${setting}")
    if(NOT DEFINED ENV{${CMAKE_MATCH_1}})
        set(ENV{${CMAKE_MATCH_1}} "${CMAKE_MATCH_2}")
    endif()
endforeach()
