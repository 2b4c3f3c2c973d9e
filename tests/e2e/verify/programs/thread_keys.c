/* Creates keys of thread-specific data after MPI has created its own, as HDF5 does. One earlier key is free again. */
#include <mpi.h>
#include <pthread.h>

pthread_key_t early[2], late[8];

int main(int argc, char** argv) {
    pthread_key_create(&early[0], NULL);
    pthread_key_create(&early[1], NULL);
    pthread_setspecific(early[1], late);
    MPI_Init(&argc, &argv);
    pthread_key_delete(early[0]);
    for (int i = 0; i < 8; ++i) {
        pthread_key_create(&late[i], NULL);
    }
    MPI_Finalize();
    return pthread_getspecific(early[1]) != late;
}
