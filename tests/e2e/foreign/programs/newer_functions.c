/* Uses newer functions of MPI where they exist, as mpi4py does. It is a plug-in, or with PROGRAM a program. */
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

/* Only MPI 4 has the first, and only a Fortran layer the second. */
extern int large_bcast(void*, MPI_Count, MPI_Datatype, int, MPI_Comm) __asm__("MPI_Bcast_c") __attribute__((weak));
extern void fortran_send(void) __asm__("mpi_send_") __attribute__((weak));

void work(void) {
    int value = 7;
    MPI_Init(NULL, NULL);
    const int code = large_bcast != NULL ? large_bcast(&value, 1, MPI_INT, 0, MPI_COMM_WORLD) : MPI_SUCCESS;
    MPI_Barrier(MPI_COMM_WORLD); /* BARRIER */
    printf("result: weak %d %d, code %d\n", large_bcast != NULL, fortran_send != NULL, code);
    printf("result: dlsym %d %d\n", dlsym(RTLD_DEFAULT, "MPI_Send") != NULL, dlsym(RTLD_DEFAULT, "mpi_send_") != NULL);
    MPI_Finalize();
}

#ifdef PROGRAM
int main(void) {
    work();
    return 0;
}
#endif
