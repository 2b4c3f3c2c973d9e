/* Usage: faults KIND. One rank crashes after a few messages to itself. The kinds "trace" and "log" take memory away from
 * Stopline's library, so that only its code faults. The others are the program's own bugs. */
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

static void protect_mappings(const char* name) {
    char line[512];
    FILE* maps = fopen("/proc/self/maps", "r");
    void *begin = NULL, *end = NULL;
    while (fgets(line, sizeof line, maps) != NULL && !(strstr(line, name) && sscanf(line, "%p-%p", &begin, &end))) {
    }
    fclose(maps);
    mprotect(begin, (char*)end - (char*)begin, PROT_READ);
}

static int bad_delete(MPI_Comm comm, int key, void* value, void* state) {
    return *(volatile int*)value; /* CALLBACK */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const char* kind = argv[1];
    char* const unmapped = (char*)0x123456000;
    static char out[1 << 16], in[1 << 16];
    MPI_Request request;
    int step = 0;
    for (; step < 3; step++) {
        MPI_Sendrecv(out, 8, MPI_CHAR, 0, 0, in, 8, MPI_CHAR, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    if (strcmp(kind, "trace") == 0) {
        protect_mappings("stopline-rank-");
    } else if (strcmp(kind, "log") == 0) {
        protect_mappings("stopline-data");
    } else if (strcmp(kind, "buffer") == 0) {
        MPI_Isend(unmapped, sizeof out, MPI_CHAR, 0, 0, MPI_COMM_WORLD, &request);
        MPI_Recv(in, sizeof in, MPI_CHAR, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* BUFFER */
    } else if (strcmp(kind, "request") == 0) {
        MPI_Wait((MPI_Request*)unmapped, MPI_STATUS_IGNORE); /* REQUEST */
    } else if (strcmp(kind, "callback") == 0) {
        int key;
        MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, bad_delete, &key, NULL);
        MPI_Comm_set_attr(MPI_COMM_WORLD, key, unmapped);
        MPI_Comm_delete_attr(MPI_COMM_WORLD, key);
    } else if (strcmp(kind, "path") == 0) {
        remove(strcat(unmapped, kind)); /* PATH */
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    return MPI_Finalize();
}
