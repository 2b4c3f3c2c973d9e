# MPI programs for the end-to-end tests, built into ${CMAKE_BINARY_DIR}/tests/programs as a user would build them, and once
# more with MPICH into tests/programs_mpich if it is there.
include(${CMAKE_SOURCE_DIR}/resources/mpi_programs.cmake)
include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)

# stopline_test_programs(<folder> <list of outputs> [CC <wrapper>] [CXX <wrapper>] [FORT <wrapper>] [OPTIONS <option>...])
function(stopline_test_programs folder outputs)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "CC;CXX;FORT" "OPTIONS")
    set(made)
    if(arg_CC)
        foreach(name abort barrier blocksigint collectives comms deadlock exitnofinalize leavers freed longrun rounds mpierror neverinit noise
                     nocalls onesided output overwrite p2p persistent probe reduce reexec segv spawn spawns stdin threads trickle unordered
                     wildcard copies departs rare clocks awaits choices paced payload guarded nobody byaddress pids latethread givesup cut
                     interrupted)
            stopline_mpi_program(${folder}/${name} COMPILER ${arg_CC} SOURCES ${name}.c OPTIONS ${arg_OPTIONS}
                LIBRARIES -pthread)
            list(APPEND made ${folder}/${name})
        endforeach()
        foreach(name particles search table tasks)
            stopline_mpi_program(${folder}/${name} COMPILER ${arg_CC} SOURCES ${name}.c OPTIONS ${arg_OPTIONS}
                DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/delay.h)
            list(APPEND made ${folder}/${name})
        endforeach()
        # Kinds of programs whose messages Netzer and Miller counted; optimised, as their run time is measured.
        foreach(name det line mesh mult sys tycho)
            stopline_mpi_program(${folder}/table1/${name} COMPILER ${arg_CC} SOURCES table1/${name}.c
                DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/table1/modular.h ${CMAKE_CURRENT_SOURCE_DIR}/table1/seconds.h
                OPTIONS -O2 ${arg_OPTIONS} LIBRARIES -lm)
            list(APPEND made ${folder}/table1/${name})
        endforeach()
        stopline_mpi_program(${folder}/random_mpi COMPILER ${arg_CC} OPTIONS ${arg_OPTIONS}
            SOURCES random/random_mpi.c random/plan.c random/open.c random/p2p.c random/exchange.c random/collective.c
                    random/communicator.c
            DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/random/plan.h)
        list(APPEND made ${folder}/random_mpi)
        stopline_mpi_program(${folder}/racing COMPILER ${arg_CC} OPTIONS ${arg_OPTIONS}
            SOURCES racing/racing.c racing/cancel.c racing/collective.c racing/comms.c racing/draw.c racing/dynamic.c
                    racing/errors.c racing/flow.c racing/jitter.c racing/receive.c racing/send.c racing/window.c
            DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/racing/racing.h)
        list(APPEND made ${folder}/racing)
    endif()
    if(arg_CXX)
        # The old C++ bindings do not compile without warnings.
        set(old -DOMPI_SKIP_MPICXX -DMPICH_SKIP_MPICXX)
        set(user_header ${CMAKE_CURRENT_SOURCE_DIR}/user_library.h)
        stopline_mpi_program(${folder}/libuser.so COMPILER ${arg_CXX} SOURCES user_library.cpp DEPENDS ${user_header}
            OPTIONS ${old} -fPIC -shared)
        stopline_mpi_program(${folder}/cxx COMPILER ${arg_CXX} SOURCES cxx.cpp
            DEPENDS ${user_header} ${folder}/libuser.so
            OPTIONS ${old} LIBRARIES -L${folder} -luser -Wl,-rpath,$ORIGIN)
        stopline_mpi_program(${folder}/seeds COMPILER ${arg_CXX} SOURCES seeds.cpp OPTIONS ${old})
        list(APPEND made ${folder}/libuser.so ${folder}/cxx ${folder}/seeds)
    endif()
    if(arg_FORT)
        foreach(name ftn ftn08)
            stopline_mpi_program(${folder}/${name} COMPILER ${arg_FORT} SOURCES ${name}.f90)
            list(APPEND made ${folder}/${name})
        endforeach()
    endif()
    set(${outputs} ${made} PARENT_SCOPE)
endfunction()

set(folder ${CMAKE_BINARY_DIR}/tests/programs)
foreach(wrapper CC CXX FORT)
    if(NOT STOPLINE_MPI${wrapper})
        message(STATUS "No compiler wrapper of Open MPI (${wrapper}): its MPI programs are not built")
    endif()
endforeach()
stopline_test_programs(${folder} outputs CC ${STOPLINE_MPICC} CXX ${STOPLINE_MPICXX} FORT ${STOPLINE_MPIFORT})
stopline_mpi_program(${folder}/nompi COMPILER ${CMAKE_C_COMPILER} SOURCES nompi.c)
list(APPEND outputs ${folder}/nompi)
# What no file shows: MPI that is part of the program.
if(STOPLINE_MPICC)
    stopline_mpi_program(${folder}/static_mpi COMPILER ${CMAKE_C_COMPILER} SOURCES static_mpi.c)
    list(APPEND outputs ${folder}/static_mpi)
endif()
add_custom_target(stopline_test_programs ALL DEPENDS ${outputs})

# The programs must themselves do what the tests rely on, without a debugger.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND STOPLINE_MPICC)
    add_test(NAME programs.plain
        COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/check_plain.py ${folder} ${CMAKE_BINARY_DIR}/demo)
    set_tests_properties(programs.plain PROPERTIES LABELS e2e TIMEOUT 600)
endif()

if(NOT STOPLINE_MPICC_MPICH OR NOT STOPLINE_MPIRUN_MPICH)
    message(STATUS "No MPICH (Debian: mpich, libmpich-dev): nothing is tested with it")
    return()
endif()
set(folder ${CMAKE_BINARY_DIR}/tests/programs_mpich)
# gcc takes MPICH's MPI_STATUSES_IGNORE for an array that is too short.
stopline_test_programs(${folder} outputs CC ${STOPLINE_MPICC_MPICH} CXX ${STOPLINE_MPICXX_MPICH}
    FORT ${STOPLINE_MPIFORT_MPICH} OPTIONS -Wno-stringop-overflow)
foreach(name rows ring)
    stopline_mpi_program(${folder}/${name} COMPILER ${STOPLINE_MPICC_MPICH}
        SOURCES ../../resources/demo/${name}.c LIBRARIES -lm)
    list(APPEND outputs ${folder}/${name})
endforeach()
add_custom_target(stopline_test_programs_mpich ALL DEPENDS ${outputs})
if(Python3_FOUND)
    add_test(NAME programs.plain.mpich
        COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/check_plain.py --mpich ${folder} ${folder})
    set_tests_properties(programs.plain.mpich PROPERTIES LABELS e2e TIMEOUT 600)
endif()
