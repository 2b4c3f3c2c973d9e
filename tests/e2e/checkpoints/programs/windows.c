/* Usage: windows FLAVOR STEPS [CELLS [idle]]. Each step moves data in every kind of epoch. `sum` depends on all that
 * the rank reads, and through the clock on the run, so only a faithful replay repeats it. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The layout of each rank's window. */
enum { OWN = 0, FENCED = 8, POSTED = 24, LOCKED = 25, COUNTER = 26, SWAPPED = 27, FLAG = 64, STORED = 96, CELLS = 128 };

static int rank, size, left, right, step;
static long *cells, *neighbour, outgoing[8], fetched[8], sum, sums[1000];
static MPI_Win window;
static MPI_Aint start, unit = 1;

static MPI_Aint at(int cell) {
    return start + cell * unit;
}

static void see(const long* values, int count) {
    for (int i = 0; i < count; i++) {
        sum = (sum * 31 + values[i]) % 1000000007;
    }
}

static void make_window(const char* flavor, MPI_Aint bytes) {
    if (strcmp(flavor, "create") == 0) {
        cells = malloc((size_t)bytes);
        MPI_Win_create(cells, bytes, sizeof(long), MPI_INFO_NULL, MPI_COMM_WORLD, &window);
    } else if (strcmp(flavor, "allocate") == 0) {
        int found;
        MPI_Aint* length;
        MPI_Win_allocate(bytes, sizeof(long), MPI_INFO_NULL, MPI_COMM_WORLD, &length, &window);
        MPI_Win_get_attr(window, MPI_WIN_BASE, &cells, &found);
        MPI_Win_get_attr(window, MPI_WIN_SIZE, &length, &found);
        bytes = *length;
    } else if (strcmp(flavor, "shared") == 0) {
        int step_bytes;
        MPI_Win_allocate_shared(bytes, sizeof(long), MPI_INFO_NULL, MPI_COMM_WORLD, &cells, &window);
        MPI_Win_shared_query(window, right, &bytes, &step_bytes, &neighbour);
    } else {
        MPI_Aint own;
        MPI_Win_create_dynamic(MPI_INFO_NULL, MPI_COMM_WORLD, &window);
        MPI_Alloc_mem(bytes, MPI_INFO_NULL, &cells);
        MPI_Win_attach(window, cells, bytes);
        MPI_Get_address(cells, &own);
        MPI_Sendrecv(&own, 1, MPI_AINT, left, 0, &start, 1, MPI_AINT, right, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        unit = sizeof(long);
    }
    memset(cells, 0, (size_t)bytes);
}

static void with_fences(void) {
    MPI_Datatype every_other;
    MPI_Type_vector(4, 1, 2, MPI_LONG, &every_other);
    MPI_Type_commit(&every_other);
    MPI_Win_fence(0, window);
    MPI_Put(outgoing, 4, MPI_LONG, right, at(FENCED), 1, every_other, window);
    MPI_Get(fetched, 4, MPI_LONG, right, at(OWN + 1), 1, every_other, window);
    MPI_Get(NULL, 0, MPI_LONG, MPI_PROC_NULL, 0, 0, MPI_LONG, window);
    MPI_Win_fence(MPI_MODE_NOSUCCEED, window);
    see(cells + FENCED, 8);
    see(fetched, 4);
    MPI_Type_free(&every_other);
}

static void with_groups(void) {
    MPI_Group all, origin, target;
    MPI_Win_get_group(window, &all);
    MPI_Group_incl(all, 1, &left, &origin);
    MPI_Group_incl(all, 1, &right, &target);
    MPI_Win_post(origin, 0, window);
    MPI_Win_start(target, 0, window);
    MPI_Put(outgoing + 4, 1, MPI_LONG, right, at(POSTED), 1, MPI_LONG, window);
    MPI_Win_complete(window);
    MPI_Win_wait(window);
    see(cells + POSTED, 1);
    MPI_Group_free(&all);
    MPI_Group_free(&origin);
    MPI_Group_free(&target);
}

static void with_locks(void) {
    const long zero = 0, expected = step, next = step + 1;
    MPI_Request request;
    cells[FLAG] = 1; /* the neighbour restores the contents that it had at the last call */
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Win_lock(MPI_LOCK_SHARED, right, 0, window);
    MPI_Put(&zero, 1, MPI_LONG, right, at(FLAG), 1, MPI_LONG, window);
    MPI_Put(outgoing + 5, 1, MPI_LONG, right, at(LOCKED), 1, MPI_LONG, window);
    MPI_Rget(fetched + 4, 1, MPI_LONG, right, at(OWN), 1, MPI_LONG, window, &request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    see(fetched + 4, 1);
    MPI_Fetch_and_op(outgoing + 6, fetched + 5, MPI_LONG, right, at(COUNTER), MPI_SUM, window);
    MPI_Win_flush(right, window);
    see(fetched + 5, 1);
    MPI_Get_accumulate(NULL, 0, MPI_LONG, fetched + 6, 1, MPI_LONG, right, at(COUNTER), 1, MPI_LONG, MPI_NO_OP, window);
    MPI_Compare_and_swap(&next, &expected, fetched + 7, MPI_LONG, right, at(SWAPPED), window);
    MPI_Win_unlock(right, window);
    if (neighbour != NULL) {
        neighbour[STORED] = outgoing[7] + 1; /* STORE */
    }
    MPI_Sendrecv(NULL, 0, MPI_INT, right, 0, NULL, 0, MPI_INT, left, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    see(fetched, 8);
    see(cells, CELLS);
}

int main(int argc, char** argv) {
    const long count = argc > 3 ? atol(argv[3]) : CELLS;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    left = (rank + size - 1) % size;
    right = (rank + 1) % size;
    make_window(argv[1], count * (MPI_Aint)sizeof(long));
    for (step = 0; step < atoi(argv[2]); step++) {
        const long noise = (long)(MPI_Wtime() * 1e6) % 1000;
        sums[step % 1000] = sum; /* STEP */
        for (int i = 0; i < 8; i++) {
            outgoing[i] = ((step * 1000L + noise) * 10 + rank) * 10 + i; /* OUTGOING */
            cells[OWN + i] = -outgoing[i];                               /* OWN */
        }
        if (argc <= 4) {
            memset(cells + CELLS, step, (size_t)(count - CELLS) * sizeof(long));
        }
        with_fences();
        with_groups();
        with_locks();
    }
    printf("rank %d sum %ld\n", rank, sum); /* LATE */
    if (strcmp(argv[1], "create") == 0) {
        free(cells); /* too early, but common */
    }
    MPI_Win_free(&window);
    return MPI_Finalize();
}
