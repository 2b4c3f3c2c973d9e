/* Usage: shared KIND. Rank 1, or a child, writes a table that rank 0 reads through a mapping. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kBytes = 3 * 4096, kCell = 1000 };

static volatile long digest, seen;
static void* volatile block;
static volatile int step;
static int rank;

static long* map_for_both(const char* kind) {
    const int protection = rank == 1 ? PROT_READ | PROT_WRITE : PROT_READ;
    int id = strcmp(kind, "sysv") == 0 && rank == 1 ? shmget(IPC_PRIVATE, kBytes, 0600) : getpid();
    MPI_Bcast(&id, 1, MPI_INT, 1, MPI_COMM_WORLD);
    if (strcmp(kind, "sysv") == 0) {
        long* table = shmat(id, NULL, rank == 1 ? 0 : SHM_RDONLY);
        MPI_Barrier(MPI_COMM_WORLD);
        shmctl(id, IPC_RMID, NULL);
        return table;
    }
    char name[32];
    snprintf(name, sizeof name, "/table-%d", id);
    const int is_file = strcmp(kind, "file") == 0;
    const int fd = is_file ? open(name + 1, O_CREAT | O_RDWR, 0600) : shm_open(name, O_CREAT | O_RDWR, 0600);
    if (ftruncate(fd, kBytes) != 0) {
        MPI_Abort(MPI_COMM_WORLD, 2);
    }
    long* table = mmap(NULL, kBytes, protection, MAP_SHARED, fd, 0);
    usleep(rank == 1 ? 20000 : 60000);
    if (rank == 1) {
        table[0] = 1; /* the reader has mapped the page, but not used it */
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (!is_file) {
        shm_unlink(name);
    }
    return table;
}

/* The pages of a private mapping get their protection later, and the first one goes. */
static long* map_own_program(const char* path) {
    char* pages = mmap(NULL, kBytes, PROT_NONE, MAP_PRIVATE, open(path, O_RDONLY), 0);
    mprotect(pages, kBytes, PROT_READ);
    digest = pages[1]; /* NOLINT(bugprone-signed-char-misuse) */
    mprotect(pages + 4096, 4096, PROT_READ | PROT_WRITE);
    munmap(pages, 4096);
    ((long*)pages)[kCell] = 0;
    return (long*)pages;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int by_child = strcmp(argv[1], "child") == 0, is_private = strcmp(argv[1], "private") == 0;
    volatile long* table;
    if (by_child) table = mmap(NULL, kBytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    else if (is_private) table = map_own_program(argv[0]);
    else table = map_for_both(argv[1]);
    for (step = 1; step <= 12; step++) {
        if (by_child && fork() == 0) {
            table[kCell] += 100;
            _exit(0);
        } else if (by_child) {
            wait(NULL);
            digest += table[kCell]; /* no MPI call has ordered this */
        } else if (rank == 1 || is_private) {
            table[kCell] += 100;
        }
        usleep(2000);
        MPI_Barrier(MPI_COMM_WORLD);
        seen = table[kCell];
        digest = 3 * digest + seen;
        MPI_Barrier(MPI_COMM_WORLD);
    }
    block = malloc(40);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("digest %ld\n", digest); /* LATE */
    return MPI_Finalize();
}
