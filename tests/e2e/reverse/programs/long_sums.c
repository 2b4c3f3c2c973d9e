// Accumulations of 1,001,000 terms. All terms are 1, apart from those that fill() names.
#include <math.h>
#include <mpi.h>
#include <stdio.h>

enum { ROWS = 1000, COLUMNS = 1001 };
double values[ROWS][COLUMNS], spoilt[ROWS][COLUMNS];
float narrow[ROWS][COLUMNS];
double plain, called, bad, largest;
float single;

__attribute__((noinline)) static void fill(double zero) {
    for (int row = 0; row < ROWS; ++row) {
        for (int column = 0; column < COLUMNS; ++column) {
            values[row][column] = spoilt[row][column] = 1;
            narrow[row][column] = 1;
        }
    }
    values[3][1000] = 900;
    values[500][7] = 4096;
    values[998][0] = 100;
    narrow[700][2] = 512;
    spoilt[250][9] = zero / zero;
}

__attribute__((noinline)) static double root(double value) {
    return sqrt(value);
}

__attribute__((noinline)) static double sum(double (*terms)[COLUMNS]) {
    double total = 0;
    for (int row = 0; row < ROWS; ++row) {
        for (int column = 0; column < COLUMNS; ++column) {
            total += terms[row][column];
        }
    }
    return total;
}

__attribute__((noinline)) static double sumOfRoots(void) {
    double total = 0;
    for (int row = 0; row < ROWS; ++row) {
        for (int column = 0; column < COLUMNS; ++column) {
            total += root(values[row][column]);
        }
    }
    return total;
}

__attribute__((noinline)) static float sumOfFloats(void) {
    float total = 0;
    for (int row = 0; row < ROWS; ++row) {
        for (int column = 0; column < COLUMNS; ++column) {
            total += narrow[row][column];
        }
    }
    return total;
}

__attribute__((noinline)) static double maximum(void) {
    double most = 0;
    for (int row = 0; row < ROWS; ++row) {
        for (int column = 0; column < COLUMNS; ++column) {
            most = values[row][column] > most ? values[row][column] : most;
        }
    }
    return most;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    fill(argc - 1);
    MPI_Barrier(MPI_COMM_WORLD);
    plain = sum(values);
    MPI_Barrier(MPI_COMM_WORLD);
    called = sumOfRoots();
    MPI_Barrier(MPI_COMM_WORLD);
    single = sumOfFloats();
    MPI_Barrier(MPI_COMM_WORLD);
    bad = sum(spoilt);
    MPI_Barrier(MPI_COMM_WORLD);
    largest = maximum();
    MPI_Barrier(MPI_COMM_WORLD);
    printf("%g %g %g %g %g\n", plain, called, single, bad, largest); /* LAST */
    MPI_Finalize();
    return 0;
}
