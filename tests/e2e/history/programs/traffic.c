/* traffic SEED STEPS [threads]: each step makes one kind of communication, which the seed chooses. A rank's state
   depends on all that it has received, on the order of that, and on the clock, so no second run repeats it.
   At the end, each rank writes its state after every step to trail.RANK. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { MOST_RANKS = 8, WORDS = 700, MOST_STEPS = 4000, DELAY = 9, KINDS = 12 };
enum { LATE_TAG = 100, PERSISTENT_TAG, UNUSED_TAG };
typedef unsigned long word;

word state, trail[MOST_STEPS];
int step;
static int rank, size, right, left, threads;
static word out[2 * MOST_RANKS * WORDS], in[2 * MOST_RANKS * WORDS], late[DELAY][WORDS], fixed[2][WORDS];
static MPI_Request requests[4 * MOST_RANKS], lateRequests[DELAY], persistent[2];
static MPI_Status statuses[4 * MOST_RANKS];
static MPI_Comm reversed;
static MPI_Datatype everyOther;

static word mix(word a, word b) {
    const word product = (a ^ b) * 0x9e3779b97f4a7c15UL;
    return product ^ product >> 29;
}

static void fill(word* words, int count) {
    for (int i = 0; i < count; i++) {
        words[i] = mix(state, (word)i);
    }
}

static void absorb(const word* words, int count) {
    for (int i = 0; i < count; i++) {
        state = mix(state, words[i]);
    }
}

static void reorderedTags(int count) {
    for (int i = 0; i < 4; i++) {
        MPI_Isend(out + i * WORDS, count, MPI_UNSIGNED_LONG, right, i % 2, MPI_COMM_WORLD, requests + i);
    }
    for (int i = 3; i >= 0; i--) {
        MPI_Irecv(in + i * WORDS, WORDS, MPI_UNSIGNED_LONG, left, i / 2, MPI_COMM_WORLD, requests + 4 + i);
    }
    for (int i = 4; i < 8; i++) { /* against the order of posting */
        MPI_Wait(requests + i, statuses);
        absorb(in + (i - 4) * WORDS, count);
    }
    MPI_Waitall(4, requests, statuses);
}

static void wildcards(int count) {
    const int tag = 1000 + step;
    for (int i = 0; i < 2 * size; i++) {
        MPI_Irecv(in + i * WORDS, WORDS, MPI_UNSIGNED_LONG, MPI_ANY_SOURCE, tag, MPI_COMM_WORLD,
                  requests + 2 * size - 1 - i);
    }
    for (int i = 0; i < 2 * size; i++) {
        MPI_Isend(out + i * WORDS, count, MPI_UNSIGNED_LONG, i / 2, tag, MPI_COMM_WORLD, requests + 2 * size + i);
    }
    for (int i = 0, done = 0; i < 2 * size; i++) {
        MPI_Waitany(2 * size, requests, &done, statuses);
        absorb(in + (2 * size - 1 - done) * WORDS, count);
    }
    MPI_Waitall(2 * size, requests + 2 * size, statuses);
}

/* Each message is received DELAY steps after it was sent, so several cross every cut. */
static void lateMessages(int steps) {
    word got[WORDS];
    if (step >= DELAY) {
        MPI_Recv(got, WORDS, MPI_UNSIGNED_LONG, left, LATE_TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        absorb(got, WORDS);
        MPI_Wait(lateRequests + step % DELAY, statuses);
    }
    if (step + DELAY < steps) {
        fill(late[step % DELAY], WORDS);
        MPI_Isend(late[step % DELAY], WORDS, MPI_UNSIGNED_LONG, right, LATE_TAG, MPI_COMM_WORLD,
                  lateRequests + step % DELAY);
    }
}

static void unevenCollectives(word choice, int root) {
    int counts[MOST_RANKS], offsets[MOST_RANKS], total = 0;
    for (int i = 0; i < size; i++) { /* symmetric, with empty and small blocks */
        counts[i] = (int)(mix(choice, (word)i + rank) % 4) * (int)(mix(choice, (word)i * rank) % 200);
        offsets[i] = total;
        total += counts[i];
    }
    MPI_Alltoallv(out, counts, offsets, MPI_UNSIGNED_LONG, in, counts, offsets, MPI_UNSIGNED_LONG, MPI_COMM_WORLD);
    absorb(in, total);
    total = 0;
    for (int i = size - 1; i >= 0; i--) { /* so the first offset is not 0 */
        counts[i] = (int)(mix(choice, (word)i) % WORDS);
        offsets[i] = total;
        total += counts[i];
    }
    const int *rootCounts = rank == root ? counts : NULL, *rootOffsets = rank == root ? offsets : NULL;
    MPI_Gatherv(rank == root ? MPI_IN_PLACE : (void*)out, counts[rank], MPI_UNSIGNED_LONG, out, rootCounts,
                rootOffsets, MPI_UNSIGNED_LONG, root, MPI_COMM_WORLD);
    MPI_Scatterv(out, rootCounts, rootOffsets, MPI_UNSIGNED_LONG, in, counts[rank], MPI_UNSIGNED_LONG, root,
                 MPI_COMM_WORLD);
    absorb(out, total);
    MPI_Allgatherv(in, counts[rank], MPI_UNSIGNED_LONG, out, counts, offsets, MPI_UNSIGNED_LONG, MPI_COMM_WORLD);
    absorb(out, total);
}

static void matchedProbe(int count) {
    MPI_Message message;
    MPI_Isend(out, count, MPI_UNSIGNED_LONG, right, 0, MPI_COMM_WORLD, requests);
    MPI_Mprobe(left, 0, MPI_COMM_WORLD, &message, MPI_STATUS_IGNORE);
    MPI_Mrecv(in, WORDS, MPI_UNSIGNED_LONG, &message, statuses);
    MPI_Wait(requests, statuses);
    absorb(in, count);
}

static void emptyAndCancelled(void) {
    MPI_Irecv(in, WORDS, MPI_UNSIGNED_LONG, MPI_ANY_SOURCE, UNUSED_TAG, MPI_COMM_WORLD, requests);
    MPI_Cancel(requests);
    MPI_Irecv(in, WORDS, MPI_UNSIGNED_LONG, left, 0, MPI_COMM_WORLD, requests + 1);
    MPI_Isend(out, 0, MPI_UNSIGNED_LONG, right, 0, MPI_COMM_WORLD, requests + 2);
    MPI_Waitall(3, requests, statuses);
}

static void communicate(word choice) {
    const int count = 1 + (int)((choice >> 8) % WORDS), root = (int)((choice >> 24) % (word)size);
    const int mirrored = size - 1 - rank;
    fill(out, 2 * size * WORDS);
    switch (choice % KINDS) {
    case 0:
        reorderedTags(count);
        break;
    case 1:
        wildcards(count);
        break;
    case 2:
        MPI_Sendrecv_replace(out, 1, everyOther, right, 0, left, 0, MPI_COMM_WORLD, statuses);
        absorb(out, WORDS);
        break;
    case 3:
        MPI_Alltoall(MPI_IN_PLACE, 0, MPI_DATATYPE_NULL, out, count, MPI_UNSIGNED_LONG, MPI_COMM_WORLD);
        absorb(out, size * count);
        break;
    case 4:
        MPI_Bcast(out, 2 * count, MPI_UNSIGNED_LONG, root, reversed);
        absorb(out, 2 * count);
        break;
    case 5:
        unevenCollectives(choice, root);
        break;
    case 6:
        MPI_Allgather(MPI_IN_PLACE, 0, MPI_DATATYPE_NULL, out, count, MPI_UNSIGNED_LONG, reversed);
        absorb(out, size * count);
        break;
    case 7:
        fill(fixed[0], WORDS);
        MPI_Startall(2, persistent);
        MPI_Waitall(2, persistent, statuses);
        absorb(fixed[1], WORDS);
        break;
    case 8:
        matchedProbe(count);
        break;
    case 9:
        MPI_Sendrecv(out, count, MPI_UNSIGNED_LONG, (mirrored + 1) % size, 0, in, WORDS, MPI_UNSIGNED_LONG,
                     (mirrored + size - 1) % size, MPI_ANY_TAG, reversed, MPI_STATUS_IGNORE);
        absorb(in, count);
        break;
    case 10:
        MPI_Allreduce(out, in, 2, MPI_UNSIGNED_LONG, MPI_BXOR, MPI_COMM_WORLD);
        absorb(in, 2);
        break;
    default:
        emptyAndCancelled();
    }
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const word seed = (word)atol(argv[1]);
    const int steps = atoi(argv[2]);
    threads = argc > 3 ? atoi(argv[3]) : 1;
    right = (rank + 1) % size;
    left = (rank + size - 1) % size;
    MPI_Comm_split(MPI_COMM_WORLD, 0, -rank, &reversed);
    MPI_Type_vector(WORDS / 2, 1, 2, MPI_UNSIGNED_LONG, &everyOther);
    MPI_Type_commit(&everyOther);
    MPI_Send_init(fixed[0], WORDS, MPI_UNSIGNED_LONG, left, PERSISTENT_TAG, MPI_COMM_WORLD, persistent);
    MPI_Recv_init(fixed[1], WORDS, MPI_UNSIGNED_LONG, right, PERSISTENT_TAG, MPI_COMM_WORLD, persistent + 1);
    state = (word)rank;
    for (step = 0; step < steps; step++) {
        state = mix(state, (word)(MPI_Wtime() * 1e9));
#pragma omp parallel for schedule(dynamic) num_threads(threads)
        for (int i = 0; i < 8; i++) {
            if (threads > 1) { /* so the order of the threads varies */
                usleep(50);
            }
#pragma omp critical
            state = mix(state, (word)i);
        }
        lateMessages(steps);
        communicate(mix(mix(seed, 1), (word)step));
        trail[step] = state; /* TRAIL */
        usleep((useconds_t)(state % 8000));
    }
    char name[32];
    snprintf(name, sizeof name, "trail.%d", rank);
    FILE* file = fopen(name, "w");
    for (int i = 0; i < steps; i++) {
        fprintf(file, "%lu\n", trail[i]);
    }
    fclose(file);
    MPI_Request_free(persistent);
    MPI_Request_free(persistent + 1);
    return MPI_Finalize();
}
