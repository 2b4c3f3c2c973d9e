/* Correct uses of the same window elements by 3 ranks, with every kind of synchronization. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kElements = 16, kRounds = 4, kFlag = 8, kRanks = 3 };
static int rank;
static int right;
static int left;
static int* memory;
static MPI_Win window;
static long total;

static void put(const int* value, int target, int element) {
    MPI_Put(value, 1, MPI_INT, target, element, 1, MPI_INT, window);
}

/* The origin lies in the window, and the ranks write alternate elements. */
static void fences(void) {
    MPI_Datatype alternate;
    MPI_Type_vector(3, 1, 2, MPI_INT, &alternate);
    MPI_Type_commit(&alternate);
    for (int round = 0; round < kRounds; ++round) {
        memory[12] = round;
        MPI_Win_fence(MPI_MODE_NOPRECEDE, window);
        MPI_Put(&memory[12], 3, MPI_INT, right, 0, 1, alternate, window);
        MPI_Put(&memory[12], 3, MPI_INT, left, 1, 1, alternate, window);
        MPI_Accumulate(&rank, 1, MPI_INT, 0, 6, 1, MPI_INT, MPI_SUM, window);
        put(&rank, MPI_PROC_NULL, 0);
        memory[7] = memory[12];
        MPI_Win_fence(MPI_MODE_NOSUCCEED, window);
        total += memory[0] + memory[1] + memory[6];
    }
    MPI_Type_free(&alternate);
}

static void groups(void) {
    MPI_Group world;
    MPI_Group origins;
    MPI_Group targets;
    MPI_Comm_group(MPI_COMM_WORLD, &world);
    MPI_Group_incl(world, 1, &left, &origins);
    MPI_Group_incl(world, 1, &right, &targets);
    for (int round = 0; round < kRounds; ++round) {
        MPI_Win_post(origins, 0, window);
        MPI_Win_start(targets, 0, window);
        put(&round, right, 0);
        MPI_Win_complete(window);
        for (int done = 0; !done;) {
            if (round % 2 == 0) {
                MPI_Win_test(window, &done);
            } else {
                done = MPI_Win_wait(window) == MPI_SUCCESS;
            }
        }
        total += memory[0]++;
    }
    MPI_Group_free(&world);
    MPI_Group_free(&origins);
    MPI_Group_free(&targets);
}

static void exclusive_locks(void) {
    for (int round = 0; round < kRounds; ++round) {
        int value = 0;
        MPI_Win_lock(MPI_LOCK_EXCLUSIVE, 0, 0, window);
        if (rank == 0) {
            ++memory[0];
        } else {
            MPI_Get(&value, 1, MPI_INT, 0, 0, 1, MPI_INT, window);
            MPI_Win_flush(0, window);
            ++value;
            put(&value, 0, 0);
        }
        MPI_Win_unlock(0, window);
    }
}

/* A message, a probe and a synchronous send each hand the element on. */
static void messages(void) {
    MPI_Win_lock_all(0, window);
    if (rank == 1) {
        put(&rank, 0, 0);
        MPI_Win_flush(0, window);
        MPI_Send(NULL, 0, MPI_INT, 2, 0, MPI_COMM_WORLD);
    } else if (rank == 2) {
        MPI_Probe(MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        put(&rank, 0, 0);
        MPI_Win_flush_all(window);
        MPI_Recv(NULL, 0, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Recv(NULL, 0, MPI_INT, 0, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    } else {
        MPI_Ssend(NULL, 0, MPI_INT, 2, 1, MPI_COMM_WORLD);
        MPI_Win_sync(window);
        total += memory[0];
    }
    MPI_Win_unlock_all(window);
}

/* A ticket in an atomic counter gives the ranks their turns. */
static void atomic_turns(void) {
    const int one = 1;
    MPI_Win_lock_all(0, window);
    for (int round = 0; round < kRounds; ++round) {
        int value = -1;
        MPI_Request request;
        while (value != round * kRanks + rank) {
            MPI_Fetch_and_op(NULL, &value, MPI_INT, 0, kFlag, MPI_NO_OP, window);
            MPI_Win_flush_local(0, window);
            MPI_Iprobe(MPI_ANY_SOURCE, 9, MPI_COMM_WORLD, &(int){0}, MPI_STATUS_IGNORE); // lets MPI progress
            usleep(1000);
        }
        MPI_Rget(&value, 1, MPI_INT, 1, 0, 1, MPI_INT, window, &request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        ++value;
        put(&value, 1, 0);
        MPI_Win_flush(1, window);
        MPI_Accumulate(&one, 1, MPI_INT, 0, kFlag, 1, MPI_INT, MPI_SUM, window);
        MPI_Win_flush(0, window);
    }
    MPI_Win_unlock_all(window);
}

/* The threads, string functions and system calls use the same pages as the halo. */
static void overlapped_halo(void) {
    struct {
        char name[8];
        double u[200];
    } field = {"field", {0}};
    MPI_Request requests[2];
    MPI_Recv_init(&field.u[0], 1, MPI_DOUBLE, left, 0, MPI_COMM_WORLD, &requests[0]);
    MPI_Send_init(&field.u[199], 1, MPI_DOUBLE, right, 0, MPI_COMM_WORLD, &requests[1]);
    for (int round = 0; round < kRounds; ++round) {
        MPI_Startall(2, requests);
#pragma omp parallel for num_threads(2)
        for (int i = 1; i < 199; ++i) {
            field.u[i] += field.u[199] + i;
        }
        printf("%s %zu\n", field.name, strlen(field.name));
        fflush(stdout);
        for (int done = 0; !done;) {
            MPI_Testall(2, requests, &done, MPI_STATUSES_IGNORE);
            usleep(1000);
        }
        field.u[199] = field.u[0] + 1;
    }
    MPI_Request_free(&requests[0]);
    MPI_Request_free(&requests[1]);
}

int main(int argc, char** argv) {
    void (*const phases[])(void) = {fences, groups, exclusive_locks, messages, atomic_turns, overlapped_halo};
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    right = (rank + 1) % kRanks;
    left = (rank + kRanks - 1) % kRanks;
    memory = calloc(kElements, sizeof(int));
    MPI_Win_create(memory, kElements * sizeof(int), sizeof(int), MPI_INFO_NULL, MPI_COMM_WORLD, &window);
    for (size_t i = 0; i < sizeof phases / sizeof phases[0]; ++i) {
        phases[i]();
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Win_free(&window);
    free(memory);
    printf("total %ld\n", total);
    MPI_Finalize();
    return 0;
}
