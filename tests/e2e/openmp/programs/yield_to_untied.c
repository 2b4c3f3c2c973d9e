// libomp lets a tied task yield to any untied one.
#include <mpi.h>
#include <stdio.h>
enum { kFaces = 4 };
int in[kFaces], out[kFaces] = {1, 2, 3, 4}, peer;
static void receive(int face) {
    MPI_Request request;
    int done = 0;
    MPI_Irecv(&in[face], 1, MPI_INT, peer, face, MPI_COMM_WORLD, &request);
    while (MPI_Test(&request, &done, MPI_STATUS_IGNORE), !done) {
#pragma omp taskyield
    }
}

int main(int argc, char** argv) {
    int provided, rank, size;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    peer = size - 1 - rank;
#pragma omp parallel for num_threads(2)
    for (int face = 0; face < kFaces; ++face) {
#pragma omp task untied
        MPI_Send(&out[face], 1, MPI_INT, peer, face, MPI_COMM_WORLD);
#pragma omp task
        receive(face);
    }
    printf("received %d\n", in[0] + in[1] + in[2] + in[3]);
    return MPI_Finalize();
}
