/* reserved [chance]: cuts a large mapping into buffers, as OpenBLAS does, and uses the start of each. */
#include <mpi.h>
#include <stdlib.h>
#include <sys/mman.h>

enum { BUFFERS = 64, WORDS = 1 << 24 };
long* buffers[BUFFERS];
char* scratch;

long chance(void);

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    long* all = mmap(NULL, sizeof *all * BUFFERS * WORDS, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    for (long i = 0; i < BUFFERS; ++i) {
        buffers[BUFFERS - 1 - i] = all + i * WORDS;
        all[i * WORDS] = i;
    }
    scratch = malloc(1L << 30);
    scratch[0] = 1;
    buffers[40][WORDS / 2] = argc > 1 ? chance() : 1;
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
