/* Each argument names a mistake to make, or a lawful use that resembles one. It is built with -O3. A comment marks
   each line that a finding must name. */
#include <mpi.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank, size, value;

/* Three ranks. Only the first receive is wrong. */
static void any_source(void) {
    if (rank == 0) {
        MPI_Recv(&value, 1, MPI_INT, rank + MPI_ANY_SOURCE, 1, WORLD, NONE); /* any */
    }
    for (int tag = 1; tag <= 2; tag++) {
        if (rank > 0 && tag == 2) {
            MPI_Recv(&value, 1, MPI_INT, rank - 1, tag, WORLD, NONE); /* chain */
        }
        if (rank + 1 < size) {
            MPI_Send(&value, 1, MPI_INT, rank + 1, tag, WORLD);
        }
    }
}

/* Three ranks. */
static void open_wildcard(void) {
    MPI_Request request;
    MPI_Irecv(&value, 1, MPI_INT, MPI_ANY_SOURCE, MPI_ANY_TAG, WORLD, &request);
    for (int i = 0; i < 2; i++) {
        MPI_Ssend(&rank, 1, MPI_INT, rank == 1 ? 2 : 1, 2, WORLD);
    }
    MPI_Wait(&request, NONE);
}

static void ibarrier(void) {
    MPI_Comm copy;
    MPI_Request request;
    MPI_Comm_dup(WORLD, &copy);
    MPI_Ibarrier(rank == 0 ? copy : WORLD, &request); /* ibarrier */
    MPI_Wait(&request, NONE);
}

static void sum(void) {
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_INT, MPI_SUM, WORLD); /* sum */
}

static void branches(void) {
    for (int root = 0; root < size; root++) {
        if (rank == root) {
            MPI_Bcast(&rank, 1, MPI_INT, root, WORLD);
        } else {
            MPI_Bcast(&value, 1, MPI_INT, root, WORLD);
        }
    }
}

static void extra_sum(void) {
    for (int step = 0; step < 5; step++) {
        if (rank == 0 && step == 2) {
            sum(); /* extra */
        }
        sum(); /* regular */
    }
}

static void receive_only(void) {
    MPI_Recv(&value, 1, MPI_INT, 1 - rank, 1, WORLD, NONE);
}

static void poll_every(useconds_t microseconds) {
    for (int found = 0; !found; usleep(microseconds)) {
        MPI_Iprobe(1 - rank, 3, WORLD, &found, NONE); /* probe */
    }
}

static void sleeps(void) {
    poll_every(rank == 0 ? 1 : 2000000);
}

static void dozes(void) {
    poll_every(10000);
}

struct particle {
    struct {
        double x, y;
    } at;
    long id;
    int kinds[2];
};

static MPI_Datatype particle_type(MPI_Datatype id) {
    const int lengths[] = {2, 1, 2};
    const MPI_Aint offsets[] = {0, offsetof(struct particle, id), offsetof(struct particle, kinds)};
    MPI_Datatype members[] = {MPI_DOUBLE, id, MPI_INT}, type;
    MPI_Type_create_struct(3, lengths, offsets, members, &type);
    MPI_Type_commit(&type);
    return type;
}

struct particle* cloud;

static void send_particles(MPI_Datatype id) {
    struct particle one = {{1, 2}, 3, {4, 5}};
    MPI_Datatype type = particle_type(id);
    cloud = calloc(3, sizeof *cloud);
    MPI_Bcast(&one, 1, type, 0, WORLD);  /* local */
    MPI_Bcast(cloud, 3, type, 0, WORLD); /* heap */
    MPI_Bcast(&one.id, 1, id, 0, WORLD); /* member */
    MPI_Bcast(&one, sizeof one / sizeof(int), MPI_INT, 0, WORLD);
    MPI_Type_free(&type);
}

static void members(void) {
    send_particles(MPI_FLOAT);
}

static void leaks(void) {
    MPI_Request kept, freed, request;
    MPI_Send_init(&rank, 1, MPI_INT, 1 - rank, 9, WORLD, &kept); /* persistent */
    MPI_Recv_init(&value, 1, MPI_INT, 1 - rank, 9, WORLD, &freed);
    MPI_Request_free(&freed);
    for (int step = 0; step < 200; step++) {
        MPI_Isend(&rank, 1, MPI_INT, 1 - rank, 1, WORLD, &request); /* first */
        MPI_Isend(&rank, 1, MPI_INT, 1 - rank, 2, WORLD, &request); /* second */
        MPI_Recv(&value, 1, MPI_INT, 1 - rank, 1, WORLD, NONE);
        MPI_Recv(&value, 1, MPI_INT, 1 - rank, 2, WORLD, NONE);
        MPI_Wait(&request, NONE);
        int key;
        MPI_Type_create_keyval(MPI_TYPE_NULL_COPY_FN, MPI_TYPE_NULL_DELETE_FN, &key, NULL); /* key */
    }
}

static char pools[2][4096];

/* MPI may reject these, or go on. */
static void arguments(void) {
    MPI_Comm_set_errhandler(WORLD, MPI_ERRORS_RETURN);
    MPI_Comm_set_errhandler(MPI_COMM_SELF, MPI_ERRORS_RETURN);
    MPI_Buffer_attach(pools[0], sizeof pools[0]); /* attach */
    MPI_Buffer_attach(pools[1], sizeof pools[1]); /* again */
    int ranges[][3] = {{0, 0, 1}, {0, 1, 0}}, ranks[] = {1, 2}, dims[] = {3, 0};
    MPI_Group world, part;
    MPI_Datatype type;
    MPI_Comm_group(WORLD, &world);
    MPI_Group_range_incl(world, 2, ranges, &part); /* stride */
    MPI_Group_excl(world, 2, ranks, &part);        /* excluded */
    MPI_Group_free(&world);
    MPI_Dims_create(4, 2, dims);               /* dims */
    MPI_Type_vector(2, -1, 1, MPI_INT, &type); /* vector */
    MPI_Win window;
    if (MPI_Win_create(NULL, 128, 8, MPI_INFO_NULL, WORLD, &window) == MPI_SUCCESS) { /* window */
        MPI_Win_fence(0, window);
        MPI_Win_free(&window);
    }
}

static void lawful(void) {
    send_particles(MPI_LONG);
    int key, bytes, ranges[][3] = {{1, 0, -1}};
    void* pool;
    for (int i = 0; i < 12; i++) {
        MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, MPI_COMM_NULL_DELETE_FN, &key, NULL);
        MPI_Comm_free_keyval(&key);
        MPI_Buffer_attach(pools[i % 2], sizeof pools[0]);
        MPI_Buffer_detach(&pool, &bytes);
    }
    MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, MPI_COMM_NULL_DELETE_FN, &key, NULL);
    MPI_Comm_set_attr(MPI_COMM_SELF, key, NULL);
    MPI_Group world, reversed;
    MPI_Comm_group(WORLD, &world);
    MPI_Group_range_incl(world, 1, ranges, &reversed);
    MPI_Group_free(&reversed);
    MPI_Group_free(&world);
    MPI_Win window;
    MPI_Win_create(NULL, 0, 1, MPI_INFO_NULL, WORLD, &window);
    MPI_Win_free(&window);
}

/* The one variable is no cause of this leak, because the program keeps copies. */
static void copies(void) {
    MPI_Request request, all[3];
    int in[3];
    for (int i = 0; i < 3; i++) {
        MPI_Irecv(&in[i], 1, MPI_INT, 1 - rank, i, WORLD, &request); /* copied */
        all[i] = request;
    }
    for (int i = 2; i >= 0; i--) {
        MPI_Ssend(&rank, 1, MPI_INT, 1 - rank, i, WORLD);
    }
    MPI_Waitall(2, all + 1, MPI_STATUSES_IGNORE);
    MPI_Barrier(WORLD);
}

#define CAUSE(name) if (strcmp(argv[i], #name) == 0) name()

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    MPI_Comm_size(WORLD, &size);
    for (int i = 1; i < argc; i++) {
        CAUSE(any_source);
        CAUSE(open_wildcard);
        CAUSE(ibarrier);
        CAUSE(branches);
        CAUSE(extra_sum);
        CAUSE(receive_only);
        CAUSE(sleeps);
        CAUSE(dozes);
        CAUSE(members);
        CAUSE(leaks);
        CAUSE(arguments);
        CAUSE(lawful);
        CAUSE(copies);
    }
    MPI_Finalize();
    return 0;
}
