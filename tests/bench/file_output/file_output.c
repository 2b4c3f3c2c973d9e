/* The cost of the file journal for a program that does nothing but output. Run it under `stopline record`.
 * Disk timings vary between runs by more than that cost. So one process writes each file twice, through
 * Stopline's functions and directly through libc's, and prints the median ratio. */
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

enum { ROUNDS = 201 };

struct Library {
    FILE* (*open)(const char*, const char*);
    int (*close)(FILE*);
    int (*remove)(const char*);
};

struct Workload {
    const char* title;
    const char* mode;
    int kibibytes;
    int exists; /* an earlier run has left the file */
    int text;
};

static double writeFile(const struct Library* library, const char* name, const char* mode,
                        const struct Workload* work) {
    static char block[16 * 1024];
    const double begin = MPI_Wtime();
    FILE* file = library->open(name, mode);
    if (file == NULL) {
        perror(name);
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    for (int bytes = 0; bytes < work->kibibytes * 1024; bytes += work->text ? 16 : (int)sizeof block) {
        if (work->text) {
            fprintf(file, "%15.8e\n", bytes * 0.37);
        } else {
            fwrite(block, 1, sizeof block, file);
        }
    }
    library->close(file);
    return MPI_Wtime() - begin;
}

static int compare(const void* left, const void* right) {
    return (*(const double*)left > *(const double*)right) - (*(const double*)left < *(const double*)right);
}

static double median(double* values) {
    qsort(values, ROUNDS, sizeof *values, compare);
    return values[ROUNDS / 2];
}

static void measure(const struct Library* plain, const struct Library* recorded,
                    const struct Workload* work) {
    static int files;
    double ratios[ROUNDS], extra[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
        double seconds[2];
        for (int turn = 0; turn < 2; turn++) {
            const int records = (round + turn) % 2;
            char name[32];
            snprintf(name, sizeof name, "output%d", files++);
            if (work->exists) {
                writeFile(plain, name, "w", work);
            }
            seconds[records] = writeFile(records ? recorded : plain, name, work->mode, work);
            plain->remove(name);
        }
        ratios[round] = seconds[1] / seconds[0];
        extra[round] = seconds[1] - seconds[0];
    }
    printf("%-26s %5d KiB  recorded / plain %.3f  %+6.0f us per file\n", work->title, work->kibibytes,
           median(ratios), median(extra) * 1e6);
}

int main(int argc, char** argv) {
    static const struct Workload workloads[] = {
        {"new text files", "w", 1024, 0, 1},         {"new binary files", "w", 16384, 0, 0},
        {"replace earlier output", "w", 1024, 1, 1}, {"append to earlier output", "a", 1024, 1, 1},
        {"small binary files", "w", 16, 0, 0},       {"update in place", "r+", 1024, 1, 0}};
    MPI_Init(&argc, &argv);
    void* libc = dlopen("libc.so.6", RTLD_LAZY);
    const struct Library plain = {dlsym(libc, "fopen"), dlsym(libc, "fclose"), dlsym(libc, "remove")};
    const struct Library recorded = {fopen, fclose, remove};
    for (size_t i = 0; i < sizeof workloads / sizeof *workloads; i++) {
        measure(&plain, &recorded, &workloads[i]);
    }
    MPI_Finalize();
}
