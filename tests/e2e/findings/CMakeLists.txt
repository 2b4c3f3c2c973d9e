include(${CMAKE_SOURCE_DIR}/resources/mpich.cmake)

set(folder ${CMAKE_CURRENT_BINARY_DIR})
set(built)
file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} cases/* programs/*.c programs/*.cpp programs/*.f90)
set(shared irecv_into_strided_row.f90 receive_other_than_probed.f90 remainder_truncated.c root_returns_early.c
    threads_share_collective.c)
list(TRANSFORM shared PREPEND ../faithful/programs/)
# These programs make mistakes that the compiler can see.
set(bindings_options -w)
set(dangling_options -w)
set(data_options -w)
set(causes_options -O3)
set(fortran_causes_options -O3 -w)
foreach(source IN LISTS sources shared ITEMS ../../../resources/demo/nan_through_halo.c)
    cmake_path(GET source STEM name)
    stopline_mpi_compiler(compiler ${source})
    stopline_mpi_program(${folder}/${name} COMPILER ${compiler} SOURCES ${source} OPTIONS -fopenmp ${${name}_options})
    list(APPEND built ${folder}/${name})
endforeach()

stopline_python_tests(cases TIMEOUT 120)
foreach(topic check stacks hangs data causes transfers)
    stopline_python_tests(${topic} TIMEOUT 120)
endforeach()
stopline_python_tests(libraries TIMEOUT 600)
if(TARGET stopline_mpi_mpich AND STOPLINE_MPIRUN_MPICH)
    foreach(name misuse lawful lookalikes dangling data hangs places causes named)
        stopline_mpi_program(${folder}/mpich/${name} COMPILER ${STOPLINE_MPICC_MPICH} SOURCES programs/${name}.c
            OPTIONS -fopenmp -Wno-stringop-overflow ${${name}_options})
        list(APPEND built ${folder}/mpich/${name})
    endforeach()
    add_test(NAME e2e.check.mpich COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/check_test.py
        -k arguments -k buffers -k types -k lawful -k deadlock)
    set_tests_properties(e2e.check.mpich PROPERTIES LABELS "e2e;findings" TIMEOUT 120
        ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_MPICH=${STOPLINE_MPIRUN_MPICH}")
    stopline_mpi_program(${folder}/mpich/bindings COMPILER ${STOPLINE_MPIFORT_MPICH} SOURCES programs/bindings.f90
        OPTIONS -w)
    list(APPEND built ${folder}/mpich/bindings)
    foreach(selection data "causes;-k;any_source;-k;members;-k;arguments;-k;lawful;-k;test_communicators"
            "hangs;-k;unstarted;-k;test_probes;-k;communicators"
            "stacks;-k;test_crash;-k;helper;-k;optimised;-k;local_call;-k;own_handler")
        list(POP_FRONT selection topic)
        add_test(NAME e2e.mpich.${topic} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${topic}_test.py ${selection})
        set_tests_properties(e2e.mpich.${topic} PROPERTIES LABELS "e2e;findings" TIMEOUT 600
            ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR};TEST_MPICH=${STOPLINE_MPIRUN_MPICH}")
    endforeach()
endif()
stopline_program_targets(stopline_findings_programs "^mpich/" ${built})

stopline_window_test(findings_window_test window_test.cpp)
target_compile_definitions(findings_window_test PRIVATE PROGRAMS="${folder}")
add_test(NAME e2e.findings.window COMMAND findings_window_test)
set_tests_properties(e2e.findings.window PROPERTIES LABELS "e2e;findings" TIMEOUT 180
    ENVIRONMENT "QT_QPA_PLATFORM=offscreen")
