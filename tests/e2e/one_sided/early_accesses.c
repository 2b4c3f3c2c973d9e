/* Loads and stores in memory that MPI is using, for check --deep with 2 ranks. Tests refer to the @ marks. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { kRows = 64 };
static int rank;
static int peer;

static void ghost_read_early(void) {
    double ghost = -1;
    const double mine = rank;
    MPI_Request request;
    MPI_Irecv(&ghost, 1, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD, &request); // @irecv_ghost
    const volatile double sum = mine + ghost;                            // @read_ghost
    MPI_Send(&mine, 1, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    printf("%g, wanted 1\n", sum);
}

/* The store leaves the value as it was, so that no hash can show it. */
static void column_written_early(void) {
    static volatile double grid[kRows][kRows];
    static double column[kRows];
    MPI_Datatype type;
    MPI_Request request;
    MPI_Type_vector(kRows, 1, kRows, MPI_DOUBLE, &type);
    MPI_Type_commit(&type);
    MPI_Isend((void*)&grid[0][1], 1, type, peer, 1, MPI_COMM_WORLD, &request); // @isend_column
    for (int row = 0; row < kRows; ++row) {
        grid[row][2] = grid[row][1] + 1;
    }
    grid[3][1] = 0; // @write_column
    MPI_Recv(column, kRows, MPI_DOUBLE, peer, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Type_free(&type);
}

static void thread_copies_early(void) {
    // A page of its own: while one thread steps over an access to a page, the others are not seen there.
    char* text = memset(aligned_alloc(4096, 4096), 0, 100);
    char* copy = calloc(1, 100);
    const volatile size_t length = 100;
    MPI_Request request;
    MPI_Ibcast(text, 100, MPI_CHAR, 0, MPI_COMM_WORLD, &request); // @ibcast
#pragma omp parallel for num_threads(2) schedule(static, 1)
    for (int i = 0; i < 2; ++i) {
        if (i == 1) {
            memcpy(copy, text, length); // @copy_text
            printf("copied %d\n", copy[0]);
        }
    }
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    free(text);
    free(copy);
}

static void window_used_early(void) {
    volatile int* memory = NULL;
    int fetched = 0;
    MPI_Win window;
    MPI_Win_allocate(4 * sizeof(int), sizeof(int), MPI_INFO_NULL, MPI_COMM_WORLD, (void*)&memory, &window);
    MPI_Win_fence(0, window);
    if (rank == 0) {
        MPI_Put(&peer, 1, MPI_INT, 1, 1, 1, MPI_INT, window);    // @put
        MPI_Get(&fetched, 1, MPI_INT, 1, 2, 1, MPI_INT, window); // @get
        memory[0] = fetched;                                     // @read_fetched
    } else {
        memory[0] = memory[2];
        memory[0] = memory[1]; // @read_put
        memory[2] = 7;         // @write_got
    }
    MPI_Win_fence(0, window);
    MPI_Win_free(&window);
}

int main(int argc, char** argv) {
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    peer = 1 - rank;
    ghost_read_early();
    column_written_early();
    thread_copies_early();
    window_used_early();
    MPI_Finalize();
    return 0;
}
