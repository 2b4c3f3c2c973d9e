#include "model.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

static double stable_step(const struct controls* controls) {
    double dt = 1;
    while (dt > 0.1) {
        dt *= controls->shrink;
    }
    broadcast(&dt, 1, controls->root);
    return dt;
}

static void solve(double* field, const double* rhs, int cells, double weight, int most_sweeps) {
    double* next = new_field(cells + 2);
    double residual = 1;
    for (int sweep = 0; residual > 1e-5; ++sweep) {
        REQUIRE(sweep < most_sweeps, "the solver does not converge");
#pragma omp parallel for
        for (int i = 1; i <= cells; ++i) {
            next[i] = (rhs[i] + weight * (field[i - 1] + field[i + 1])) / (1 + 2 * weight);
        }
        double change = 0;
        for (int i = 1; i <= cells; ++i) {
            change += (next[i] - field[i]) * (next[i] - field[i]);
            field[i] = next[i];
        }
        exchange_ghosts(field, cells);
        residual = global_sum(change);
    }
    free(next);
}

double advance(double* field, int cells, const double* table, const struct controls* controls) {
    assert(controls->order == 2);
    exchange_ghosts(field, cells);
    const double dt = stable_step(controls);
    const double source = table[controls->material] * sqrt(controls->supply);
    double* rhs = new_field(cells + 2);
    for (int i = 1; i <= cells; ++i) {
        rhs[i] = field[i] + dt * source;
    }
    solve(field, rhs, cells, dt * controls->rate, controls->most_sweeps);
    free(rhs);
    double energy = 0;
    for (int i = 1; i <= cells; ++i) {
        energy += field[i] * field[i];
    }
    return energy;
}
