// Open MPI's ways out after a fatal error. The handlers take variable arguments, so they must be reached by a jump.
#include "stubs.inc"

    STOPLINE_CHOOSING_ENTRY ompi_mpi_errors_are_fatal_comm_handler stoplineBeforeFatal 0
    STOPLINE_CHOOSING_ENTRY ompi_mpi_errors_are_fatal_win_handler stoplineBeforeFatal 1
    STOPLINE_CHOOSING_ENTRY ompi_mpi_errors_are_fatal_file_handler stoplineBeforeFatal 2
    STOPLINE_CHOOSING_ENTRY ompi_mpi_abort stoplineBeforeFatal 3
