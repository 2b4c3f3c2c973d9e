/* Usage: gpu USE [WHERE]. Two ranks exchange host memory for 3 steps, and then use the device of gpu_layer.c for 3
 * more. Every use gives the same sums. At the end each rank says whether it was forked since it began to use the GPU. */
#include <fcntl.h>
#include <mpi.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

void device_start(const char* where, void* host);
void device_create_context(void);
void* device_allocate(size_t bytes);
void device_copy(void* to, const void* from, size_t bytes);

enum { PAGE = 4096, COUNT = 8, BYTES = COUNT * sizeof(double) };
static const char* use;
static int rank, peer, step;
static double sum, *host, *device_out, *device_in;

static int is(const char* name) {
    return strcmp(use, name) == 0;
}

static void exchange(const void* out, int count, MPI_Datatype type, void* in) {
    MPI_Request requests[2];
    MPI_Status statuses[2];
    MPI_Irecv(in, COUNT, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD, &requests[0]);
    if (is("persistent")) {
        MPI_Send_init(out, count, type, peer, 0, MPI_COMM_WORLD, &requests[1]);
        MPI_Start(&requests[1]);
    } else if (out == MPI_BOTTOM) {
        MPI_Send(out, count, type, peer, 0, MPI_COMM_WORLD);
        requests[1] = MPI_REQUEST_NULL;
    } else {
        MPI_Isend(out, count, type, peer, 0, MPI_COMM_WORLD, &requests[1]);
    }
    MPI_Waitall(2, requests, statuses);
    if (is("persistent")) {
        MPI_Request_free(&requests[1]);
    }
}

static void exchange_derived(const void* out, MPI_Datatype type, double* in) {
    MPI_Type_commit(&type);
    exchange(out, 1, type, in);
    MPI_Type_free(&type);
}

static void through_window(const double* out) {
    MPI_Win window;
    MPI_Win_create(device_in, BYTES, 1, MPI_INFO_NULL, MPI_COMM_WORLD, &window);
    MPI_Win_fence(0, window);
    MPI_Put(out, COUNT, MPI_DOUBLE, peer, 0, COUNT, MPI_DOUBLE, window);
    MPI_Win_fence(0, window);
    MPI_Win_free(&window);
}

static void through_file(const void* out, void* in) {
    MPI_File file;
    MPI_File_open(MPI_COMM_WORLD, "values", MPI_MODE_CREATE | MPI_MODE_RDWR, MPI_INFO_NULL, &file);
    MPI_File_write_at(file, rank * BYTES, out, COUNT, MPI_DOUBLE, MPI_STATUS_IGNORE);
    MPI_File_sync(file);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_File_sync(file);
    MPI_File_read_at(file, peer * BYTES, in, COUNT, MPI_DOUBLE, MPI_STATUS_IGNORE);
    MPI_File_close(&file);
}

/* Leaves the peer's first value in in[0]. */
static void use_device(double* out, double* in) {
    MPI_Datatype type;
    device_copy(device_out, out, BYTES);
    if (is("send") || is("persistent")) {
        exchange(device_out, COUNT, MPI_DOUBLE, in);
    } else if (is("receive")) {
        exchange(out, COUNT, MPI_DOUBLE, device_in);
    } else if (is("vector")) {
        MPI_Type_vector(COUNT / 2, 1, 2, MPI_DOUBLE, &type);
        exchange_derived(device_out, type, in);
    } else if (is("mixed")) { /* the lowest and the highest address are the host's */
        MPI_Aint addresses[3];
        MPI_Get_address(out, &addresses[0]);
        MPI_Get_address(device_out, &addresses[1]);
        MPI_Get_address(&sum, &addresses[2]);
        MPI_Type_create_hindexed_block(3, 1, addresses, MPI_DOUBLE, &type);
        exchange_derived(MPI_BOTTOM, type, in);
    } else if (is("collective")) {
        MPI_Allreduce(MPI_IN_PLACE, device_out, COUNT, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        device_copy(in, device_out, BYTES);
        in[0] -= out[0];
    } else if (is("pack")) {
        MPI_Pack(out, COUNT, MPI_DOUBLE, device_out, BYTES, &(int){0}, MPI_COMM_WORLD);
        exchange(out, COUNT, MPI_DOUBLE, in);
    } else if (is("window")) {
        through_window(out);
    } else if (is("write") || is("read")) {
        through_file(is("write") ? device_out : out, is("read") ? device_in : in);
    } else {
        exchange(out, COUNT, MPI_DOUBLE, in);
    }
    if (is("receive") || is("window") || is("read")) {
        device_copy(in, device_in, BYTES);
    }
}

static void start_device(const char* where) {
    if (is("opened") || is("mapped")) { /* `where` names a device file */
        const int file = open(where, O_RDONLY);
        if (is("mapped")) {
            mmap(NULL, PAGE, PROT_NONE, MAP_SHARED, file, 0); /* NOLINT(bugprone-unused-return-value) */
            close(file);
        }
    }
    if (is("context")) {
        device_create_context();
    }
    device_start(where, host);
    device_out = device_allocate(BYTES);
    device_in = device_allocate(BYTES);
}

static int is_shared_with_a_fork(const void* page) {
    const int exclusive_bit = 56;
    uint64_t entry = 0;
    pread(open("/proc/self/pagemap", O_RDONLY), &entry, sizeof entry, (off_t)((uintptr_t)page / PAGE * sizeof entry));
    return (entry >> exclusive_bit & 1) == 0;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    use = argv[1];
    peer = 1 - rank;
    host = mmap(NULL, 1 << 16, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    char* unchanged = aligned_alloc(PAGE, PAGE);
    for (step = 0; step < 6; step++) {
        double out[COUNT] = {10 * step + rank}, in[COUNT];
        if (step == 3) {
            start_device(argc > 2 ? argv[2] : "reserved");
        }
        if (step < 3) {
            exchange(memcpy(host, out, BYTES), COUNT, MPI_DOUBLE, in);
        } else {
            use_device(out, in);
        }
        if (step == 3) {
            memset(unchanged, 1, PAGE);
        }
        sum += in[0];
        MPI_Barrier(MPI_COMM_WORLD); /* STEP */
    }
    printf("result: rank %d, sum %g, %s\n", rank, sum, is_shared_with_a_fork(unchanged) ? "forked" : "never forked");
    return MPI_Finalize(); /* END */
}
