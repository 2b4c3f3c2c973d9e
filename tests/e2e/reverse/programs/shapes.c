/* Rank 0 sends itself one message of each of several datatypes. Message N begins at event 3 + 2N. */
#include <mpi.h>

static void exchange(const void* data, int count, MPI_Datatype type) {
    static char received[8192];
    MPI_Sendrecv(data, count, type, 0, 0, received, count, type, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

static MPI_Datatype structure(int members, int length, MPI_Datatype even, MPI_Datatype odd,
                              MPI_Aint distance) {
    int lengths[17];
    MPI_Aint offsets[17];
    MPI_Datatype types[17], whole;
    for (int i = 0; i < members; ++i) {
        lengths[i] = length;
        offsets[i] = i * distance;
        types[i] = i % 2 == 0 ? even : odd;
    }
    MPI_Type_create_struct(members, lengths, offsets, types, &whole);
    MPI_Type_commit(&whole);
    return whole;
}

int main(int argc, char** argv) {
    static union {
        int whole;
        float real;
    } mixed[600];
    static const struct {
        double value;
        int index;
    } pairs[2] = {{0.5, 1}, {1.5, 2}};
    static const int integers[4] = {1, 2, 3, 4};
    static const double reals[2] = {0.25, -1};
    MPI_Datatype inner;
    for (int i = 0; i < 17; i += 2) {
        mixed[i].whole = i;
        mixed[i + 1].real = i + 1.5f;
    }
    MPI_Init(&argc, &argv);
    exchange(pairs, 2, MPI_DOUBLE_INT);
    exchange(integers, 2, MPI_2INT);
    exchange(reals, 1, MPI_C_DOUBLE_COMPLEX);
    exchange(integers, 1, structure(2, 2, MPI_INT, MPI_INT32_T, 8));
    inner = structure(2, 1, MPI_INT, MPI_FLOAT, 4);
    exchange(mixed, 1, structure(2, 1, inner, inner, 8));
    exchange(mixed, 1, structure(16, 1, MPI_INT, MPI_FLOAT, 4));
    exchange(mixed, 1, structure(17, 1, MPI_INT, MPI_FLOAT, 4));
    exchange(mixed, 1, structure(2, 300, MPI_INT, MPI_FLOAT, 1200));
    MPI_Finalize(); /* DONE */
    return 0;
}
