# Finds at most one Open MPI and one MPICH. A module serves every installation of its family, since they share an ABI.
# Sets STOPLINE_OPENMPI_INCLUDE and STOPLINE_MPICH_INCLUDE to the directories of their mpi.h.
set(STOPLINE_MPI_COMPILERS "${MPI_C_COMPILER};mpicc;mpicc.openmpi;mpicc.mpich" CACHE STRING
    "The mpicc programs whose MPI gets a module, in order of preference")

foreach(compiler IN LISTS STOPLINE_MPI_COMPILERS)
    if(NOT compiler)
        continue()
    endif()
    execute_process(COMMAND ${compiler} -show OUTPUT_VARIABLE shown ERROR_QUIET RESULT_VARIABLE failed)
    if(failed)
        continue()
    endif()
    separate_arguments(folders UNIX_COMMAND "${shown}")
    list(FILTER folders INCLUDE REGEX "^-I")
    list(TRANSFORM folders REPLACE "^-I" "")
    foreach(folder IN LISTS folders ITEMS /usr/include)
        if(EXISTS ${folder}/mpi.h)
            file(STRINGS ${folder}/mpi.h family REGEX "^#define +(OPEN_MPI|MPICH_VERSION) " LIMIT_COUNT 1)
            if(family MATCHES OPEN_MPI AND NOT STOPLINE_OPENMPI_INCLUDE)
                set(STOPLINE_OPENMPI_INCLUDE ${folder} CACHE PATH "Folder of Open MPI's mpi.h" FORCE)
            elseif(family MATCHES MPICH AND NOT STOPLINE_MPICH_INCLUDE)
                set(STOPLINE_MPICH_INCLUDE ${folder} CACHE PATH "Folder of MPICH's mpi.h" FORCE)
            endif()
            break()
        endif()
    endforeach()
endforeach()

if(NOT STOPLINE_OPENMPI_INCLUDE AND NOT STOPLINE_MPICH_INCLUDE)
    message(FATAL_ERROR "No Open MPI or MPICH was found (tried: ${STOPLINE_MPI_COMPILERS}). Put its mpicc on PATH, "
        "for example with `module load`, or pass -DSTOPLINE_MPI_COMPILERS=/path/to/mpicc.")
endif()
