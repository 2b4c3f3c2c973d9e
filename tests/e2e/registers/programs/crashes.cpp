// Bad pointers, indices and lengths. The first argument chooses the case.
#include <cstdio>
#include <cstring>
#include <mpi.h>
#include <string>

// NOLINTBEGIN(clang-analyzer-*): it crashes on purpose

struct Block {
    int id;
    double mass;
    Block* next;
};

struct Settings {
    char* buffer;
    long length;
    void (*report)();
};

Settings settings;
volatile double seen;

__attribute__((noinline)) Block* find(Block* first, int id) {
    for (Block* b = first; b != nullptr; b = b->next) { /* LOOP */
        if (b->id == id) {                              /* COMPARE */
            return b;
        }
    }
    return nullptr; /* NOT_FOUND */
}

__attribute__((noinline)) void lookUp(Block* first, int last) {
    for (int id = 0; id < last; ++id) {
        Block* block = find(first, id);
        std::printf("%g\n", block->mass); /* USE */
    }
}

__attribute__((noinline)) void configure(int argc) {
    settings.buffer = nullptr;          /* BUFFER */
    settings.length = argc * 40000000L; /* LENGTH */
    settings.report = nullptr;          /* REPORT */
}

__attribute__((noinline)) void copy(char* to, const char* from, const long* length) {
    std::memcpy(to, from, *length); /* COPY */
    seen = to[0];
}

__attribute__((noinline)) void gather(const double* values, const int* slots) {
#pragma omp parallel for num_threads(2) schedule(static)
    for (int i = 0; i < 4; ++i) {
        seen = values[slots[i]]; /* GATHER */
    }
}

__attribute__((noinline)) void smash(int count) {
    long local[2];
    volatile long* volatile cells = local;
    for (static int i = 0; i < count; ++i) {
        cells[i + 2] = 0x4141414141414141; /* SMASH */
    }
}

__attribute__((noinline)) int descend(int depth) {
    volatile char frame[4096];
    frame[depth % 4096] = 1;
    return depth < 0 ? 0 : descend(depth + 1) + frame[0];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const std::string what = argv[1];
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    static char text[64] = "some text";
    static double values[4];
    static int slots[4];
    static long length = 8;
    configure(argc);
    if (what == "null") {
        Block* first = nullptr;
        for (int id = 0; id < 2 + argc; ++id) {
            first = new Block{id, 1.0 * id, first};
        }
        lookUp(first, 3 + argc);
    } else if (what == "destination") {
        copy(settings.buffer, text, &length);
    } else if (what == "length") {
        static char* large = new char[100000000];
        copy(large, text, &settings.length);
    } else if (what == "call") {
        settings.report(); /* CALL */
    } else if (what == "index") {
        slots[3] = rank == 0 ? argc << 29 : 0; /* SLOT */
        if (rank == 0) {
            MPI_Send(slots, 4, MPI_INT, 1, 0, MPI_COMM_WORLD); /* SEND */
        } else {
            MPI_Recv(slots, 4, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* RECEIVE */
            gather(values, slots);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    } else if (what == "return") {
        smash(argc);
    } else if (what == "stack") {
        seen = descend(argc);
    }
    MPI_Finalize();
}
// NOLINTEND(clang-analyzer-*)
