/* Usage: sessions [hang|two]. Never calls MPI_Init. With "two", it closes its first session early. */
#include <mpi.h>
#include <stdio.h>
#include <string.h>

static int rank, step, total;

static MPI_Comm everybody(MPI_Session session, const char* tag) {
    MPI_Group group;
    MPI_Comm comm;
    MPI_Group_from_session_pset(session, "mpi://WORLD", &group);
    MPI_Comm_create_from_group(group, tag, MPI_INFO_NULL, MPI_ERRORS_ARE_FATAL, &comm); /* CREATE */
    MPI_Group_free(&group);
    return comm;
}

int main(int argc, char** argv) {
    const char* mode = argc > 1 ? argv[1] : "";
    MPI_Session session;
    MPI_Session_init(MPI_INFO_NULL, MPI_ERRORS_ARE_FATAL, &session);
    MPI_Comm comm = everybody(session, "first");
    if (strcmp(mode, "two") == 0) {
        MPI_Session first = session;
        MPI_Session_init(MPI_INFO_NULL, MPI_ERRORS_ARE_FATAL, &session);
        MPI_Comm_free(&comm);
        MPI_Session_finalize(&first);
        comm = everybody(session, "second");
    }
    MPI_Comm_rank(comm, &rank);
    for (step = 0; step < 3; step++) {
        int value = step + 1;
        if (rank == 0 && strcmp(mode, "hang") != 0) {
            MPI_Send(&value, 1, MPI_INT, 1, 0, comm); /* SEND */
        } else {
            MPI_Recv(&value, 1, MPI_INT, 1 - rank, 0, comm, MPI_STATUS_IGNORE); /* RECEIVE */
        }
        total += value;
    }
    int initialized = 1;
    MPI_Initialized(&initialized);
    printf("result: rank %d, total %d, initialized %d\n", rank, total, initialized); /* PRINT */
    MPI_Comm_free(&comm);
    return MPI_Session_finalize(&session);
}
