#pragma once

#define REQUIRE(condition, message) ((condition) ? (void)0 : fatal(message, __FILE__, __LINE__))

/* The settings of one step. */
struct controls {
    long material;
    int most_sweeps, order, root, reports;
    double shrink, supply, rate;
};

extern int my_rank, rank_count;

void start_parallel(int* argc, char*** argv);
void stop_parallel(void);
void fatal(const char* message, const char* file, int line);
double* new_field(int size);
double wall_time(void);
void broadcast(double* values, int count, int root);
double global_sum(double part);
void exchange_ghosts(double* field, int cells);

/* Returns this rank's energy. */
double advance(double* field, int cells, const double* table, const struct controls* controls);
