// A misspelt key leaves a default in place, and the program later aborts. The input's text is broadcast.
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_TEXT = 4096, MAX_ENTRIES = 64 };

struct Entry {
    char *key, *text;
};

struct Rod {
    int cells, steps;
    double length, dt, conductivity, density, capacity, power, melting;
};

static struct Entry entries[MAX_ENTRIES];
static int entryCount, rank, ranks;

static void fail(const char *message)
{
    fprintf(stderr, "ERROR: %s\n", message);
    MPI_Abort(MPI_COMM_WORLD, 1);
}

/* Rank 0 reads the text, and every rank splits it. */
static void load(const char *path)
{
    static char text[MAX_TEXT];
    if (rank == 0) {
        FILE *file = fopen(path, "r");
        if (!file || fread(text, 1, MAX_TEXT - 1, file) == 0)
            fail("cannot read the input");
        fclose(file); // NOLINT(clang-analyzer-unix.Stream): fail() does not return
    }
    int size = (int)strlen(text) + 1;
    MPI_Bcast(&size, 1, MPI_INT, 0, MPI_COMM_WORLD);
    MPI_Bcast(text, size, MPI_CHAR, 0, MPI_COMM_WORLD);
    for (char *line = strtok(text, "\n"); line && entryCount < MAX_ENTRIES; line = strtok(NULL, "\n")) {
        char *equals = strchr(line, '=');
        if (line[0] == '#' || !equals)
            continue;
        entries[entryCount].key = strndup(line, strcspn(line, " ="));
        entries[entryCount].text = strdup(equals + 1);
        entryCount++;
    }
}

static double number(const char *key, double fallback)
{
    for (int i = 0; i < entryCount; i++)
        if (strcmp(entries[i].key, key) == 0)
            return strtod(entries[i].text, NULL);
    return fallback;
}

void configure(struct Rod *rod)
{
    rod->cells = (int)number("cells", 32);
    rod->steps = (int)number("steps", 100);
    rod->length = number("length", 1);
    rod->dt = number("dt", 0.01);
    rod->conductivity = number("conductivity", 1.5);
    rod->density = number("density", 1000);
    rod->capacity = number("capacity", 1000);
    rod->power = number("power", 0);
    rod->melting = number("melting", 1000);
}

void exchange(double *t, int n)
{
    const int left = rank > 0 ? rank - 1 : MPI_PROC_NULL;
    const int right = rank < ranks - 1 ? rank + 1 : MPI_PROC_NULL;
    MPI_Sendrecv(&t[n], 1, MPI_DOUBLE, right, 0, &t[0], 1, MPI_DOUBLE, left, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Sendrecv(&t[1], 1, MPI_DOUBLE, left, 1, &t[n + 1], 1, MPI_DOUBLE, right, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

double advance(const struct Rod *rod, double *t, double *flux, int n)
{
    const double dx = rod->length / rod->cells;
    double hottest = 0;
    for (int i = 0; i <= n; i++)
        flux[i] = rod->conductivity * (t[i] - t[i + 1]) / dx;
    for (int i = 1; i <= n; i++) {
        const double heating = rank * n + i == 3 * rod->cells / 4 ? rod->power : 0;
        t[i] += rod->dt * (flux[i - 1] - flux[i] + heating) / (dx * rod->density * rod->capacity);
        if (t[i] > hottest)
            hottest = t[i];
    }
    return hottest;
}

struct Rod rod;

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    load(argc > 1 ? argv[1] : "rod.in");
    configure(&rod);

    const int n = rod.cells / ranks;
    double *t = malloc((n + 2) * sizeof *t), *flux = malloc((n + 1) * sizeof *flux);
    for (int i = 0; i <= n + 1; i++)
        t[i] = 293;
    for (int step = 1; step <= rod.steps; step++) {
        exchange(t, n);
        double local = advance(&rod, t, flux, n), hottest;
        MPI_Allreduce(&local, &hottest, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (rank == 0 && step % 50 == 0)
            printf("step %d: hottest = %.2f\n", step, hottest);
        if (rank == 0 && hottest > rod.melting)
            fail("the temperature is outside the material table");
    }
    free(t);
    free(flux);
    MPI_Finalize();
    return 0;
}
