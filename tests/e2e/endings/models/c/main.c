#include "model.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { TABLE_SIZE = 8192 };

static struct controls controls_with(const char* fault) {
    struct controls controls;
    controls.material = strcmp(fault, "crash") == 0 ? 1L << 40 : 1;   /* FAULT */
    controls.most_sweeps = strcmp(fault, "abort") == 0 ? 1 : 50;      /* FAULT */
    controls.order = strcmp(fault, "exception") == 0 ? 3 : 2;         /* FAULT */
    controls.root = strcmp(fault, "mpi_error") == 0 ? rank_count : 0; /* FAULT */
    controls.reports = strcmp(fault, "deadlock") != 0;                /* FAULT */
    controls.shrink = strcmp(fault, "loop") == 0 ? 1 : 0.5;           /* FAULT */
    controls.supply = strcmp(fault, "nan") == 0 ? -4 : 4;             /* FAULT */
    controls.rate = strcmp(fault, "wrong") == 0 ? 0.5 : 0.25;         /* FAULT */
    return controls;
}

static FILE* open_file(const char* name, const char* mode) {
    FILE* file = fopen(name, mode);
    REQUIRE(file != NULL, name);
    return file;
}

static double* load_tables(int count) {
    double* table = new_field(TABLE_SIZE); /* HARMLESS: never freed */
    for (int number = count; number > 0; --number) {
        for (int i = 0; i < TABLE_SIZE; ++i) {
            table[i] = 1.0 / (number + i);
        }
        broadcast(table, TABLE_SIZE, number % rank_count);
    }
    return table;
}

int main(int argc, char** argv) {
    start_parallel(&argc, &argv);
    int cells, steps, pause_ms, tables;
    FILE* input = open_file("model.in", "r");
    REQUIRE(fscanf(input, "%d %d %d %d", &cells, &steps, &pause_ms, &tables) == 4, "bad input");
    fclose(input);
    const double* table = load_tables(tables);
    double* field = new_field(cells + 2);
    for (int i = 1; i <= cells; ++i) {
        field[i] = 2 + sin(0.1 * (my_rank * cells + i));
    }
    FILE* log = my_rank == 0 ? open_file("model.log", "w") : NULL;
    double energy = 0, seconds = 0;
    for (int step = 0; step < steps; ++step) {
        const double mean = seconds / step; /* HARMLESS: the first one is a NaN, and unused */
        const double start = wall_time();
        const struct controls controls =
            controls_with(argc > 1 && step == 3 && my_rank == rank_count - 1 ? argv[1] : "");
        const double part = advance(field, cells, table, &controls);
        if (controls.reports) {
            energy = global_sum(part);
        }
        seconds += wall_time() - start;
        if (my_rank == 0) {
            printf("step %d energy = %.6f\n", step, energy);
            fprintf(log, "step %d, mean time %g s\n", step, step > 0 ? mean : seconds);
            fflush(NULL);
        }
        usleep(1000 * pause_ms);
    }
    if (my_rank == 0) {
        FILE* output = open_file("model.out", "w");
        fprintf(output, "%.6f\n", energy);
        fclose(output);
        fclose(log);
    }
    stop_parallel();
}
