/* Pair types and the datatypes of one-sided calls. The calls without a comment are correct. */
#include <mpi.h>
#include <string.h>

static void send_pairs(int rank) {
    int pair[2] = {1, 2};
    double value;
    struct {
        double value;
        int index;
    } located[3] = {{0, 0}};
    MPI_Datatype own;
    MPI_Type_create_struct(2, (int[]){1, 1}, (MPI_Aint[]){0, sizeof value}, (MPI_Datatype[]){MPI_DOUBLE, MPI_INT}, &own);
    MPI_Type_commit(&own);
    if (rank == 0) {
        MPI_Send(pair, 1, MPI_2INT, 1, 0, MPI_COMM_WORLD);
        MPI_Send(located, 3, MPI_DOUBLE_INT, 1, 0, MPI_COMM_WORLD);
        MPI_Send(pair, 1, MPI_2INT, 1, 0, MPI_COMM_WORLD);
        MPI_Send(located, 3, MPI_DOUBLE_INT, 1, 0, MPI_COMM_WORLD);
    } else {
        MPI_Recv(pair, 2, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Recv(located, 3, own, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Recv(&value, 1, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);    /* pair */
        MPI_Recv(located, 3, MPI_LONG_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* located */
    }
    MPI_Type_free(&own);
}

int main(int argc, char** argv) {
    int rank;
    float cells[8] = {0};
    float reals[3] = {0};
    int integers[3] = {0};
    MPI_Win window;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Win_create(cells, sizeof cells, sizeof *cells, MPI_INFO_NULL, MPI_COMM_WORLD, &window);
    MPI_Win_fence(0, window);
    if (strcmp(argv[1], "pairs") == 0) {
        send_pairs(rank);
    } else if (rank == 1 && strcmp(argv[1], "null") == 0) {
        MPI_Put(NULL, 1, MPI_FLOAT, 0, 0, 1, MPI_FLOAT, window); /* null */
    } else if (rank == 1) {
        MPI_Put(reals, 1, MPI_FLOAT, 0, 0, 1, MPI_FLOAT, window);
        MPI_Get(reals + 1, 1, MPI_FLOAT, 0, 1, sizeof *reals, MPI_BYTE, window);
        MPI_Get_accumulate(NULL, 0, MPI_INT, reals + 2, 1, MPI_FLOAT, 0, 2, 1, MPI_FLOAT, MPI_NO_OP, window);
        MPI_Put(integers, 1, MPI_INT, 0, 3, 1, MPI_FLOAT, window);     /* put */
        MPI_Get(integers + 1, 1, MPI_INT, 0, 4, 1, MPI_FLOAT, window); /* get */
    }
    MPI_Win_fence(0, window);
    MPI_Win_free(&window);
    MPI_Finalize();
    return 0;
}
