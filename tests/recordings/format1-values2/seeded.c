/* Prints its process id and its processor time, and sends the value of SALT. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

int main(int argc, char** argv) {
    struct rusage usage;
    MPI_Init(&argc, &argv);
    getrusage(RUSAGE_SELF, &usage);
    printf("pid %d\nmicroseconds %ld\n", (int)getpid(), (long)usage.ru_utime.tv_usec);
    int salt = getenv("SALT") != NULL, sum = 0;
    MPI_Allreduce(&salt, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    return MPI_Finalize();
}
