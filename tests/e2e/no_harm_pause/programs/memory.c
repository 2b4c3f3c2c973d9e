/* Memory that a set, a save or a checkpoint must not multiply.
     mb       private memory of rank 0          window   MiB of a shared window, which rank 0 fills
     scribble 1: in each step, rank 1 overwrites the window and then restores it
     thread   MiB that another thread rewrites  rest     its sleep between two rounds, in ms
     reads    MiB that another thread receives from the socket `pipe`, in one system call
     rewrite  1: after SIGUSR1, it rewrites its private memory and creates `rewritten`
     sparse   1: it has sparse mappings of files in memory. 2: it makes them past libc, as an MPI may
     ms       sleep in each step (20)
     nan      step in which rank 0 passes a NaN to a reduction */
#define _GNU_SOURCE
#include "common.inc"
#include <fcntl.h>
#include <math.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

enum { KINDS = 5, SPARSE_BYTES = 12 << 20, MARK = 5 << 20 };
static atomic_int over;
static volatile sig_atomic_t warned;
long step, sum;
char *field, *table, *sparse[KINDS];

static void onWarning(int number) {
    warned = number;
}

static void* compute(void* own) {
    const long bytes = option("thread", 0) << 20;
    while (!over) {
        for (long i = 0; i < bytes; i += 4096) {
            ((volatile char*)own)[i] |= 1;
        }
        if (option("rest", 0) != 0) {
            usleep(option("rest", 0) * 1000);
        }
    }
    return NULL;
}

static void* receive(void* own) {
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "pipe"};
    const int peer = socket(AF_UNIX, SOCK_STREAM, 0);
    if (connect(peer, (const struct sockaddr*)&address, sizeof address) == 0) {
        printf("received %ld MiB\n", (long)recv(peer, own, option("reads", 0) << 20, MSG_WAITALL) >> 20);
    }
    return NULL;
}

static char* mapSparse(int file, int flags) {
    if (file >= 0 && ftruncate(file, SPARSE_BYTES) != 0) {
        abort();
    }
    if (file >= 0 && pwrite(file, "\7", 1, MARK) != 1) { /* so this page is not in the page table */
        abort();
    }
    char* memory = option("sparse", 0) == 2
                       ? (char*)syscall(SYS_mmap, NULL, SPARSE_BYTES, PROT_READ | PROT_WRITE, flags, file, 0) /* NOLINT(performance-no-int-to-ptr) */
                       : mmap(NULL, SPARSE_BYTES, PROT_READ | PROT_WRITE, flags, file, 0);
    if (file >= 0) {
        close(file);
    } else {
        memory[MARK] = 7;
    }
    return memory;
}

static int createInMemory(char* name, int kind) {
    sprintf(name, "/dev/shm/Unknown_MPI_%d_%d", getpid(), kind);
    return open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
}

static void makeSparse(char* lastingName) {
    char name[64];
    sparse[0] = mapSparse(createInMemory(lastingName, 0), MAP_SHARED);
    sparse[1] = mapSparse(createInMemory(name, 1), MAP_SHARED);
    unlink(name);
    sparse[2] = mapSparse(createInMemory(name, 2), MAP_PRIVATE);
    unlink(name);
    sparse[3] = mapSparse(-1, MAP_SHARED | MAP_ANONYMOUS);
    sparse[4] = mapSparse(memfd_create("segment", 0), MAP_SHARED);
}

static void showSparse(void) {
    static unsigned char present[SPARSE_BYTES / 4096];
    printf("pages:");
    for (int kind = 0; kind < KINDS; ++kind) {
        long count = 0;
        mincore(sparse[kind], SPARSE_BYTES, present);
        for (long i = 0; i < SPARSE_BYTES / getpagesize(); ++i) {
            count += present[i] & 1;
        }
        printf(" %ld", count);
    }
    printf("\n");
}

static void useWindow(long bytes) {
    if (rank == 1 && option("scribble", 0)) {
        usleep(30000);
        memset(table, 2, bytes);
        usleep(650000);
        memset(table, 1, bytes);
    } else if (option("scribble", 0)) { /* so its cut comes shortly before the window is restored */
        usleep(400000);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    for (long i = 0; i < bytes; i += 4096) {
        sum += table[i];
    }
    long most = 0;
    MPI_Allreduce(&sum, &most, 1, MPI_LONG, MPI_MAX, MPI_COMM_WORLD);
}

int main(int argc, char** argv) {
    start(&argc, &argv);
    const long windowBytes = option("window", 0) << 20;
    const int hasThread = option("thread", 0) != 0 || option("reads", 0) != 0;
    char name[64] = "";
    pthread_t worker;
    MPI_Win window;
    signal(SIGUSR1, onWarning);
    field = filled(rank == 0 ? option("mb", 0) : 0);
    if (windowBytes != 0) {
        MPI_Aint size;
        int unit;
        MPI_Win_allocate_shared(rank == 0 ? windowBytes : 0, 1, MPI_INFO_NULL, MPI_COMM_WORLD, &table, &window);
        MPI_Win_shared_query(window, 0, &size, &unit, &table);
        memset(table, 1, rank == 0 ? windowBytes : 0);
        for (long i = 0; rank == 0 && !option("scribble", 0) && i < windowBytes; i += 4096) {
            memcpy(table + i + 8, &i, sizeof i); /* no two pages are equal */
        }
    }
    if (hasThread) {
        pthread_create(&worker, NULL, option("reads", 0) ? receive : compute,
                       filled(option("thread", 0) + option("reads", 0)));
    }
    if (option("sparse", 0) && rank == 0) {
        makeSparse(name);
    }
    announce();
    for (step = 0; goesOn(step); ++step) {
        double value = rank == 0 && step == option("nan", -1) ? NAN : 1;
        MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (windowBytes != 0) {
            useWindow(windowBytes);
        }
        if (warned && option("rewrite", 0)) {
            warned = 0;
            memset(field, 2, option("mb", 0) << 20);
            fclose(fopen("rewritten", "w"));
        }
        usleep(option("ms", 20) * 1000);
    }
    over = 1;
    if (hasThread) {
        pthread_join(worker, NULL);
    }
    if (name[0] != '\0') {
        showSparse();
        unlink(name);
    }
    if (windowBytes != 0) {
        MPI_Win_free(&window);
    }
    printf("done after %ld steps\n", step);
    return MPI_Finalize();
}
