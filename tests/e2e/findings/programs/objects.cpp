// Two ranks. A vector is sent as another type, and then rank 1 throws.
#define OMPI_SKIP_MPICXX
#include <mpi.h>

#include <vector>

struct Field {
    int size = 4;
    std::vector<double> values = std::vector<double>(4);
};

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    Field field;
    MPI_Bcast(field.values.data(), field.size, MPI_FLOAT, 0, MPI_COMM_WORLD); /* vector */
    field.values.at(std::size_t(rank) * 9) = 1;                               /* throw */
    MPI_Finalize();
}
