// The function that formats a number has returned when its line is flushed.
#include <iostream>
#include <mpi.h>

double sum, count, mean;

void column(std::ostream& out) {
    out << mean << '\t';
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    mean = sum / count; // MEAN
    column(std::cout);
    std::cout << '\n' << std::flush;
    MPI_Finalize();
}
