/* Waves on a ring, with checkpoints of their own. Arguments are NAME=NUMBER:
     until    the last step (12)         every    writes a checkpoint every so many steps
     from     restarts after that step   forget   1: the damping, 2: the velocities, 3: all but the step
     mpiio    reads by MPI-IO            stale    sends a scratch value that no one reads
     rounding disturbs the last bits */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CELLS 6

struct State {
    double u[CELLS + 2];
    double v[CELLS + 2];
    double damping;
    long step;
};

static struct State now;
static MPI_Comm ring;
static int rank, size;
static double scratch;
static double loss; /* derived from the state */

static int option(char** argv, const char* name, int otherwise) {
    for (; *argv != NULL; ++argv) {
        if (strncmp(*argv, name, strlen(name)) == 0 && (*argv)[strlen(name)] == '=') {
            return atoi(*argv + strlen(name) + 1);
        }
    }
    return otherwise;
}

static double sum(double own) {
    double all;
    MPI_Allreduce(&own, &all, 1, MPI_DOUBLE, MPI_SUM, ring); /* SUM */
    return all;
}

static void derive(void) {
    loss = 1 - now.damping;
}

static void exchange(void) {
    const int left = (rank + size - 1) % size, right = (rank + 1) % size;
    double out[2] = {now.u[CELLS], scratch}, in[2];
    MPI_Status status;
    MPI_Sendrecv(out, 2, MPI_DOUBLE, right, 0, in, 2, MPI_DOUBLE, left, 0, ring, &status); /* RIGHT */
    now.u[0] = in[0];
    MPI_Sendrecv(&now.u[1], 1, MPI_DOUBLE, left, 1, &now.u[CELLS + 1], 1, MPI_DOUBLE, right, 1, ring,
                 &status);
}

static const char* fileName(long step) {
    static char name[40];
    sprintf(name, "state.%ld.%d", step, rank);
    return name;
}

static void save(void) {
    FILE* file = fopen(fileName(now.step), "w");
    fwrite(&now, sizeof now, 1, file);
    fclose(file);
    MPI_Barrier(ring); /* SAVED */
}

static void restore(char** argv) {
    const char* name = fileName(option(argv, "from", 0));
    const int forget = option(argv, "forget", 0);
    struct State old;
    if (option(argv, "mpiio", 0)) {
        MPI_File file;
        MPI_File_open(MPI_COMM_SELF, name, MPI_MODE_RDONLY, MPI_INFO_NULL, &file);
        MPI_File_read(file, &old, sizeof old, MPI_BYTE, MPI_STATUS_IGNORE);
        MPI_File_close(&file);
    } else {
        FILE* file = fopen(name, "r");
        if (file == NULL || fread(&old, sizeof old, 1, file) != 1) {
            MPI_Abort(MPI_COMM_WORLD, 1);
        }
        fclose(file);
    }
    MPI_Comm readers;
    MPI_Comm_dup(MPI_COMM_WORLD, &readers);
    MPI_Bcast(&old.step, 1, MPI_LONG, 0, readers);
    now.step = old.step;
    if (forget != 3) {
        memcpy(now.u, old.u, sizeof now.u);
    }
    if (forget < 2) {
        memcpy(now.v, old.v, sizeof now.v);
    }
    if (forget % 2 == 0) {
        now.damping = old.damping;
    }
    for (int i = 1; i <= CELLS && option(argv, "rounding", 0); ++i) {
        now.u[i] *= 1 + 1e-14;
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int until = option(argv, "until", 12), every = option(argv, "every", 0);
    now.damping = 0.5; /* DAMPING */
    for (int i = 1; i <= CELLS; ++i) {
        now.u[i] = 1.0 / (1 + i + rank * CELLS);
        now.v[i] = 0.125; /* VELOCITY */
    }
    if (option(argv, "from", 0) != 0) {
        restore(argv);
    }
    MPI_Comm_dup(MPI_COMM_WORLD, &ring);
    derive();
    const double first = sum(now.u[1]);
    while (now.step < until) {
        exchange();
        double energy = 0;
        for (int i = 1; i <= CELLS; ++i) {
            now.v[i] = (1 - loss) * now.v[i] + 0.25 * (now.u[i - 1] - 2 * now.u[i] + now.u[i + 1]);
        }
        for (int i = 1; i <= CELLS; ++i) {
            now.u[i] += now.v[i];
            energy += now.v[i] * now.v[i];
        }
        scratch = option(argv, "stale", 0) * energy; /* STEPPED */
        now.damping = 0.9 - sum(energy);
        derive();
        if (++now.step, every != 0 && now.step % every == 0) {
            save();
        }
    }
    printf("%g %g\n", first, sum(now.u[1]));
    MPI_Finalize();
    return 0;
}
