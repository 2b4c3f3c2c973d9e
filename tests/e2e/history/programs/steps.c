/* A program with time steps of 10 ms. Each passes a halo around a ring, and makes a reduction.
   Its arguments are NAME=NUMBER:
     steps   their number                 mb      size of the field, which each step rewrites
     cause   step in which rank 0 spoils the index that it sends to rank 1
     crash   step in which rank 1 uses that index
     hang    step in which rank 1 sends its halo, but waits for one with a wrong tag
     gate    1: it runs until the file `gate` exists, and writes its pid to `running` first
     fill    at the end, rank 0 writes so many MiB to `result`
     noise   1: the halo has bytes that differ in a replay; 2: so has the reduction
     polls   failed polls per step, each with a clock reading    clocks  further readings per step
     handles 1: it has a handler for SIGUSR1   dontfork 1: a part of the field is excluded from forks
     error   step in which a send fails        atomics  1: three threads add to the halo
     nan     step in which rank 2 makes a NaN  flood    at the end, rank 0 sends so many large messages to a slow rank 1
     ms      sleep in each step (10)           late     then rank 0 reads the clock for so many seconds, and sends a halo */
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { HALO = 4096 };
struct halo {
    long index;
    long noise;
    double cells[HALO];
};
static char** words;
long step, slot;
double *field, total, ratio;
static struct halo out, in;

static long option(const char* name, long otherwise) {
    for (char** word = words; *word; ++word) {
        if (strncmp(*word, name, strlen(name)) == 0 && (*word)[strlen(name)] == '=') {
            return atol(*word + strlen(name) + 1);
        }
    }
    return otherwise;
}

static void ignore(int number) {
    (void)number;
}

static void writeResult(long mebibytes) {
    static char block[1 << 20];
    FILE* file = fopen("result", "w");
    long done = 0;
    while (done < mebibytes && fwrite(block, sizeof block, 1, file) == 1) {
        done++;
    }
    printf("wrote %ld MiB, and fclose returned %d\n", done, fclose(file));
}

static void flood(int rank, long messages) {
    enum { CELLS = 3 << 17 };
    static double cells[CELLS];
    for (long i = 0; i < messages && rank < 2; i++) {
        if (rank == 0) {
            cells[i * 700] = (double)i;
            MPI_Send(cells, CELLS, MPI_DOUBLE, 1, 2, MPI_COMM_WORLD);
        } else {
            MPI_Recv(cells, CELLS, MPI_DOUBLE, 0, 2, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            for (long j = 0; j < 10 * CELLS; j++) {
                total += cells[j % CELLS];
            }
        }
    }
}

int main(int argc, char** argv) {
    int rank, size, found;
    words = argv;
    const long cells = option("mb", 1) << 17;
    field = malloc((size_t)cells * sizeof *field);
    memset(field, 1, (size_t)cells * sizeof *field); /* so all sets have the same size */
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &found);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN);
    const long steps = option("steps", 1000000), noise = option("noise", 0);
    const long cause = option("cause", -1), crash = option("crash", -1), polls = option("polls", 0);
    if (option("dontfork", 0)) {
        madvise((void*)(((size_t)field + 4095) / 4096 * 4096), sizeof out.cells, MADV_DONTFORK);
    }
    if (option("handles", 0)) {
        signal(SIGUSR1, ignore);
    }
    const long hang = option("hang", -1);
    for (long i = 0; i < cells; i++) {
        field[i] = rank + 1.0 / (double)(i + 3);
    }
    if (option("gate", 0) && rank == 0) {
        FILE* running = fopen("running", "w");
        fprintf(running, "%d\n", (int)getpid());
        fclose(running);
    }
    for (double open = 0; step < steps && open == 0; step++) {
        memcpy(out.cells, field, sizeof out.cells);
        out.noise = noise ? syscall(SYS_gettid) : 0;
        out.index = 0;
        if (rank == 0 && step == cause) {
            out.index = step << 40; /* SPOIL */
            printf("spoilt in step %ld\n", step);
        }
        if (option("atomics", 0)) {
#pragma omp parallel for num_threads(3)
            for (int i = 0; i < 300000; i++) {
#pragma omp atomic
                out.cells[i % 512] += 1.0 / (double)(1 + i + step);
            }
        }
        MPI_Sendrecv(&out, sizeof out, MPI_BYTE, (rank + 1) % size, 0, &in, sizeof in, MPI_BYTE, /* HALO */
                     (rank + size - 1) % size, rank == 1 && step == hang, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        if (in.index != 0) {
            slot = in.index; /* TAKE */
        }
        for (long i = 0; i < cells; i++) {
            field[i] = 0.999 * field[i] + 0.001 * in.cells[i % HALO];
        }
        for (long i = 0; i < polls && MPI_Wtime() >= 0; i++) {
            MPI_Iprobe(MPI_ANY_SOURCE, 1, MPI_COMM_WORLD, &found, MPI_STATUS_IGNORE);
        }
        for (long i = option("clocks", 0); i > 0 && MPI_Wtime() >= 0; i--) {
        }
        if (rank == 1 && step == crash) {
            field[slot] = 1; /* CRASH */
        }
        if (rank == 2 && step == option("nan", -1)) {
            ratio = ratio / ratio; /* NAN */
        }
        if (rank == 1 && step == option("error", -1)) {
            MPI_Send(&out, 1, MPI_BYTE, size, 0, MPI_COMM_WORLD);
        }
        double own[2] = {field[0] + (noise == 2 ? (double)out.noise : 0), 0}, sums[2];
        own[1] = option("gate", 0) && rank == 0 && access("gate", F_OK) == 0;
        MPI_Allreduce(own, sums, 2, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
        total = sums[0];
        open = sums[1];
        usleep(1000 * (unsigned)option("ms", 10));
    }
    flood(rank, option("flood", 0));
    if (option("late", 0)) {
        for (const double end = MPI_Wtime() + (double)option("late", 0); rank == 0 && MPI_Wtime() < end;) {
            usleep(10000);
        }
        MPI_Sendrecv(&out, sizeof out, MPI_BYTE, 1 - rank, 0, &in, sizeof in, MPI_BYTE, 1 - rank, 0, MPI_COMM_WORLD,
                     MPI_STATUS_IGNORE);
    }
    if (rank == 0 && option("fill", 0)) {
        writeResult(option("fill", 0));
    }
    if (rank == 0) {
        printf("done after %ld steps, total %.17g\n", step, total);
    }
    return MPI_Finalize();
}
