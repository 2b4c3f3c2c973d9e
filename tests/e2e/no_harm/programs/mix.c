/* mix [NAME=NUMBER]...: a job that needs nearly all of its memory and disk. Its output and files are the same in
   each run. It first computes, and then writes its results in a burst.

   ballast=MIB    private memory of each rank
   threads=MIB    a second thread keeps writing so much memory
   window=MIB     a window that the ranks share
   table=MIB      a table in POSIX shared memory, which rank 0 fills before the others map it
   timer=SECONDS  a watchdog that each step sets anew
   tags=COUNT     exchanges in each step, a multiple of 50, each with a new tag. One more takes a whole step.
   steps=COUNT    each takes at least 20 ms
   stdout=MIB, mmap=MIB, iwrite=MIB, aio=MIB, create=FILES   the results, of all ranks together
   scratch=MIB    a file that stays mapped during the steps, and is deleted before the results are written
   redirect=1     rank 0 writes its output to `job.out` by itself
   early=1        the file of mmap is mapped before the first step
   gate=1         rank 0 makes the file `../running`, and the steps go on until there is a file `../gate` */
#define _GNU_SOURCE
#include <aio.h>
#include <fcntl.h>
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MIB = 1 << 20, PAGE = 4096, BATCH = 50 };
typedef unsigned long word;

word state;
int step;
char* ballast;
static int rank, size, arguments;
static char** words;
static atomic_int over;
static char piece[MIB];

static long option(const char* name) {
    for (int i = 1; i < arguments; i++) {
        if (strncmp(words[i], name, strlen(name)) == 0 && words[i][strlen(name)] == '=') {
            return atol(words[i] + strlen(name) + 1);
        }
    }
    return 0;
}

static void require(int holds, const char* action) {
    if (!holds) {
        perror(action);
        _exit(3);
    }
}

static word mix(word a, word b) {
    const word product = (a ^ b) * 0x9e3779b97f4a7c15UL;
    return product ^ product >> 29;
}

static void bark(int number) {
    (void)number;
    (void)!write(2, "watchdog: no progress\n", 22);
    _exit(7);
}

static void* sweep(void* field) {
    const long bytes = option("threads") * MIB;
    while (!over) {
        for (long i = 0; i < bytes; i += PAGE) {
            ((volatile char*)field)[i] = 1;
            if (i % MIB == 0) { /* A longer sleep could be that of a watchdog, and would prevent the sets. */
                usleep(500);
            }
        }
    }
    return NULL;
}

static void exchangeWithNewTags(long count) {
    static int tag;
    static word late;
    static MPI_Request lateRequest = MPI_REQUEST_NULL;
    const int right = (rank + 1) % size, left = (rank + size - 1) % size;
    word got = 0;
    if (lateRequest != MPI_REQUEST_NULL) {
        MPI_Recv(&got, 1, MPI_UNSIGNED_LONG, left, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Wait(&lateRequest, MPI_STATUS_IGNORE);
        state = mix(state, got);
    }
    if (count == 0) {
        return;
    }
    late = state;
    MPI_Isend(&late, 1, MPI_UNSIGNED_LONG, right, tag + (int)count + 1, MPI_COMM_WORLD, &lateRequest);
    for (long done = 0; done < count; done += BATCH) {
        word out[BATCH], in[BATCH];
        MPI_Request requests[2 * BATCH];
        for (int i = 0; i < BATCH; i++) {
            out[i] = mix(state, (word)++tag);
            MPI_Irecv(in + i, 1, MPI_UNSIGNED_LONG, left, tag, MPI_COMM_WORLD, requests + i);
            MPI_Isend(out + i, 1, MPI_UNSIGNED_LONG, right, tag, MPI_COMM_WORLD, requests + BATCH + i);
        }
        MPI_Waitall(2 * BATCH, requests, MPI_STATUSES_IGNORE);
        for (int i = 0; i < BATCH; i++) {
            state = mix(state, in[i]);
        }
    }
    tag++;
}

static char* mapFile(const char* stem, long bytes) {
    char name[32];
    snprintf(name, sizeof name, "%s.%d", stem, rank);
    const int file = open(name, O_RDWR | O_CREAT, 0644);
    require(file >= 0 && ftruncate(file, bytes) == 0, name);
    char* mapping = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    require(mapping != MAP_FAILED && close(file) == 0, "mmap");
    return mapping;
}

static word sumOfTable(long bytes) {
    char name[32];
    int owner = getpid();
    MPI_Bcast(&owner, 1, MPI_INT, 0, MPI_COMM_WORLD);
    snprintf(name, sizeof name, "/mix-%d", owner);
    const int file = shm_open(name, O_RDWR | O_CREAT, 0600);
    require(file >= 0 && ftruncate(file, bytes) == 0, name);
    MPI_Barrier(MPI_COMM_WORLD);
    memset(piece, 5, MIB);
    for (long done = 0; rank == 0 && done < bytes; done += MIB) {
        require(write(file, piece, MIB) == MIB, name);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    const char* table = mmap(NULL, bytes, PROT_READ, MAP_SHARED, file, 0);
    MPI_Barrier(MPI_COMM_WORLD);
    shm_unlink(name);
    return (word)table[0] + (word)table[bytes - 1];
}

static void writeWithMpi(long pieces) {
    MPI_File file;
    MPI_Request request;
    require(MPI_File_open(MPI_COMM_WORLD, "parallel", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file) == 0,
            "MPI_File_open");
    for (long i = rank; i < pieces; i += size) {
        require(MPI_File_iwrite_at(file, i * MIB, piece, MIB, MPI_BYTE, &request) == 0 &&
                    MPI_Wait(&request, MPI_STATUS_IGNORE) == 0,
                "MPI_File_iwrite_at");
    }
    MPI_File_close(&file);
}

/* It asks for the result without aio_error. */
static void writeAsynchronously(long pieces) {
    const int file = open("asynchronous", O_WRONLY | O_CREAT, 0644);
    for (long i = rank; i < pieces; i += size) {
        struct aiocb request = {.aio_fildes = file, .aio_buf = piece, .aio_nbytes = MIB, .aio_offset = i * MIB};
        const struct aiocb* list[] = {&request};
        require(aio_write(&request) == 0 && aio_suspend(list, 1, NULL) == 0 && aio_return(&request) == MIB, "aio");
    }
    close(file);
}

static void createFiles(long count) {
    for (long i = rank; i < count; i += size) {
        char name[32], temporary[] = "newXXXXXX";
        snprintf(name, sizeof name, "result.%ld", i);
        if (i % 4 == 0) {
            require(mkdir(name, 0755) == 0, name);
        } else if (i % 4 == 1) {
            const int file = mkstemp(temporary);
            require(file >= 0 && close(file) == 0 && rename(temporary, name) == 0, name);
        } else {
            FILE* file = fopen(name, "w");
            require(file != NULL && fprintf(file, "%lu\n", state) > 0 && fclose(file) == 0, name);
        }
    }
}

static void writeResults(char* mapping, long mappedBytes) {
    for (int i = 0; i < MIB; i++) {
        piece[i] = (char)(i % 128 == 127 ? '\n' : 'a' + mix(state, (word)i / 128) % 26);
    }
    if (mappedBytes != 0) {
        mapping = mapping != NULL ? mapping : mapFile("mapped", mappedBytes);
        memset(mapping, piece[0], mappedBytes);
        munmap(mapping, mappedBytes);
    }
    if (option("iwrite") != 0) {
        writeWithMpi(option("iwrite"));
    }
    if (option("aio") != 0) {
        writeAsynchronously(option("aio"));
    }
    createFiles(option("create"));
    for (long i = 0; rank == 0 && i < option("stdout"); i++) {
        require(fwrite(piece, MIB, 1, stdout) == 1, "stdout");
    }
}

static int goesOn(void) {
    int more = step < option("steps") || (option("gate") != 0 && access("../gate", F_OK) != 0);
    MPI_Bcast(&more, 1, MPI_INT, 0, MPI_COMM_WORLD);
    return more;
}

int main(int argc, char** argv) {
    int level, unit;
    pthread_t thread = 0;
    MPI_Win window;
    MPI_Aint tableBytes = 0;
    char* table;
    arguments = argc;
    words = argv;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    state = (word)rank;
    if (rank == 0 && option("redirect") != 0) {
        require(freopen("job.out", "a", stdout) != NULL, "job.out");
    }
    const long mappedBytes = option("mmap") * MIB / size;
    char* mapping = option("early") != 0 ? mapFile("mapped", mappedBytes) : NULL;
    const long scratchBytes = option("scratch") * MIB / size;
    char* scratch = scratchBytes != 0 ? memset(mapFile("scratch", scratchBytes), 4, scratchBytes) : NULL;
    const long ballastBytes = option("ballast") * MIB + 1;
    ballast = memset(malloc(ballastBytes), 1, ballastBytes);
    if (option("threads") != 0) {
        pthread_create(&thread, NULL, sweep, memset(malloc(option("threads") * MIB), 2, option("threads") * MIB));
    }
    if (option("window") != 0) {
        MPI_Win_allocate_shared(rank == 0 ? option("window") * MIB : 0, 1, MPI_INFO_NULL, MPI_COMM_WORLD, &table,
                                &window);
        MPI_Win_shared_query(window, 0, &tableBytes, &unit, &table);
        if (rank == 0) {
            memset(table, 3, tableBytes);
        }
    }
    if (option("table") != 0) {
        state += sumOfTable(option("table") * MIB);
    }
    if (rank == 0 && option("gate") != 0) {
        fclose(fopen("../running", "w"));
    }
    signal(SIGALRM, bark);
    MPI_Barrier(MPI_COMM_WORLD);
    for (step = 0; goesOn(); step++) {
        alarm((unsigned)option("timer"));
        if (step < option("steps")) {
            state = mix(state, (word)(tableBytes != 0 ? table[(long)step * PAGE % tableBytes] : 1));
            exchangeWithNewTags(option("tags"));
        }
        /* In a few steps, it changes each page of its memory. */
        for (long i = (long)(step % 16) * PAGE; i < ballastBytes; i += 16L * PAGE) {
            ballast[i]++;
        }
        usleep(20000);
    }
    alarm(0);
    exchangeWithNewTags(0);
    if (scratch != NULL) {
        char name[32];
        snprintf(name, sizeof name, "scratch.%d", rank);
        require(munmap(scratch, scratchBytes) == 0 && unlink(name) == 0, name);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    writeResults(mapping, mappedBytes);
    over = 1;
    if (option("threads") != 0) {
        pthread_join(thread, NULL);
    }
    if (option("window") != 0) {
        MPI_Win_free(&window);
    }
    word sum;
    MPI_Reduce(&state, &sum, 1, MPI_UNSIGNED_LONG, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("finished with %lu\n", sum);
    }
    return MPI_Finalize();
}
