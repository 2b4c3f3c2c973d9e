/* Errors of one-sided communication that need no --deep. The arguments name them. Tests refer to the @ marks.
 */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

enum { kElements = 8 };
static int rank;
static int* memory;
static MPI_Win window;

static MPI_Group group_of(int member) {
    MPI_Group world;
    MPI_Group group;
    MPI_Comm_group(MPI_COMM_WORLD, &world);
    MPI_Group_incl(world, 1, &member, &group);
    MPI_Group_free(&world);
    return group;
}

static void no_epoch(void) {
    if (rank == 0) {
        MPI_Put(&rank, 1, MPI_INT, 1, 0, 1, MPI_INT, window); // @no_epoch
    }
}

static void epoch_open(void) {
    static int fetched;
    MPI_Win_fence(0, window);
    if (rank == 0) {
        MPI_Get(&fetched, 1, MPI_INT, 1, 0, 1, MPI_INT, window); // @never_completed
    }
}

static void other_lock(void) {
    if (rank == 0) {
        MPI_Win_lock(MPI_LOCK_SHARED, 1, 0, window);          // @lock_1
        MPI_Put(&rank, 1, MPI_INT, 2, 0, 1, MPI_INT, window); // @put_2
        MPI_Win_unlock(1, window);
    }
}

static void request_in_fence(void) {
    int fetched = 0;
    MPI_Request request;
    MPI_Win_fence(0, window); // @request_fence
    if (rank == 0) {
        MPI_Rget(&fetched, 1, MPI_INT, 1, 0, 1, MPI_INT, window, &request); // @rget
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    }
    MPI_Win_fence(0, window);
}

static void beyond_window(void) {
    const int values[2] = {1, 2};
    MPI_Win_fence(0, window);
    if (rank == 0) {
        MPI_Put(values, 2, MPI_INT, 1, kElements - 1, 2, MPI_INT, window); // @beyond
    }
    MPI_Win_fence(0, window);
}

static void window_too_big(void) {
    int* bytes = malloc(100);
    MPI_Win large;
    MPI_Win_create(bytes, 100 * sizeof(int), sizeof(int), MPI_INFO_NULL, MPI_COMM_WORLD, &large); // @too_big
    MPI_Win_free(&large);
    free(bytes);
}

static void origin_buffers(void) {
    int passed = 0;
    int counter = 0;
    MPI_Win_fence(0, window);
    if (rank == 0) {
        MPI_Get(&passed, 1, MPI_INT, 1, 0, 1, MPI_INT, window); // @get_passed
        MPI_Put(&passed, 1, MPI_INT, 1, 1, 1, MPI_INT, window); // @put_passed
    } else if (rank == 1) {
        MPI_Put(&counter, 1, MPI_INT, 2, 0, 1, MPI_INT, window); // @put_counter
        ++counter;
    }
    MPI_Win_fence(0, window); // @origin_fence
}

static void two_puts(void) {
    MPI_Win_fence(0, window);
    if (rank != 0) {
        MPI_Put(&rank, 1, MPI_INT, 0, 2, 1, MPI_INT, window); // @two_puts
    }
    MPI_Win_fence(0, window);
}

static void barrier_without_flush(void) {
    int fetched = 0;
    MPI_Win_lock_all(0, window);
    if (rank == 1) {
        MPI_Put(&rank, 1, MPI_INT, 0, 0, 1, MPI_INT, window); // @unflushed
        MPI_Win_flush_local(0, window);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 2) {
        MPI_Get(&fetched, 1, MPI_INT, 0, 0, 1, MPI_INT, window); // @get_unflushed
    }
    MPI_Win_unlock_all(window);
}

static void mixed_types(void) {
    const float real = 1;
    MPI_Win_fence(0, window);
    if (rank == 1) {
        MPI_Accumulate(&rank, 1, MPI_INT, 0, 0, 1, MPI_INT, MPI_SUM, window); // @add_int
    } else if (rank == 2) {
        MPI_Accumulate(&real, 1, MPI_FLOAT, 0, 0, 1, MPI_FLOAT, MPI_SUM, window); // @add_float
    }
    MPI_Win_fence(0, window);
}

static void send_while_exposed(void) {
    MPI_Group peer = group_of(rank == 0 ? 1 : 0);
    if (rank == 0) {
        MPI_Win_post(peer, 0, window);
        MPI_Send(memory, 4, MPI_INT, 2, 0, MPI_COMM_WORLD); // @send_exposed
        MPI_Win_wait(window);
    } else if (rank == 1) {
        MPI_Win_start(peer, 0, window);
        MPI_Put(&rank, 1, MPI_INT, 0, 3, 1, MPI_INT, window); // @put_exposed
        MPI_Win_complete(window);
    } else {
        MPI_Recv(memory, 4, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Group_free(&peer);
}

int main(int argc, char** argv) {
    const struct {
        const char* name;
        void (*run)(void);
    } cases[] = {{"no_epoch", no_epoch},
                 {"epoch_open", epoch_open},
                 {"other_lock", other_lock},
                 {"request_in_fence", request_in_fence},
                 {"beyond_window", beyond_window},
                 {"window_too_big", window_too_big},
                 {"origin_buffers", origin_buffers},
                 {"two_puts", two_puts},
                 {"barrier_without_flush", barrier_without_flush},
                 {"mixed_types", mixed_types},
                 {"send_while_exposed", send_while_exposed}};
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 1; i < argc; ++i) {
        const MPI_Aint bytes = kElements * sizeof(int);
        MPI_Win_allocate(bytes, sizeof(int), MPI_INFO_NULL, MPI_COMM_WORLD, &memory, &window); // @allocate
        for (size_t k = 0; k < sizeof cases / sizeof cases[0]; ++k) {
            if (strcmp(argv[i], cases[k].name) == 0) {
                cases[k].run();
            }
        }
        MPI_Win_free(&window); // @free
    }
    MPI_Finalize();
    return 0;
}
