// Blocks of each allocator, most of them in memory that another block has had. With an argument, a second
// thread allocates and frees too.
#include <cstdlib>
#include <fcntl.h>
#include <memory>
#include <mpi.h>
#include <thread>
#include <unistd.h>
#include <vector>

struct Diffusion {
    double spare[4], viscosity, conductivity;
    __attribute__((noinline)) explicit Diffusion(bool withEnergy) {
        viscosity = 0.01; /* VISCOSITY */
        if (withEnergy) {
            conductivity = 0.02;
        }
    }
};

Diffusion* diffusion;
double *plain, *zeroed, *grown, *fresh, *aligned, *loaded, *dangling, *end, *ofWorker, *freedByWorker,
    *nothing;
double sum, *ofMain, *ofFile = &sum;
std::vector<int> cells;
std::unique_ptr<long> owner;

/// Leaves numbers in a free block of this size.
__attribute__((noinline)) void soil(int count) {
    auto* old = static_cast<volatile double*>(std::malloc(count * sizeof(double)));
    for (int i = 0; i < count; ++i) {
        old[i] = 100.0 * i;
    }
    std::free(const_cast<double*>(old));
}

__attribute__((noinline)) void allocate() {
    soil(6);
    diffusion = new Diffusion(false); /* NEW */
    soil(10);
    plain = static_cast<double*>(std::malloc(80)); /* MALLOC */
    end = plain + 10;
    soil(300);
    zeroed = static_cast<double*>(std::calloc(300, 8)); /* CALLOC */
    soil(4);
    grown = static_cast<double*>(std::malloc(32));               /* SMALL */
    fresh = static_cast<double*>(std::malloc(1 << 20));          /* FRESH */
    aligned = static_cast<double*>(std::aligned_alloc(64, 640)); /* ALIGNED */
    loaded = static_cast<double*>(std::malloc(160));
    dangling = static_cast<double*>(std::malloc(888)); /* DANGLING */
    cells.resize(7);                                   /* RESIZE */
    owner = std::make_unique<long>(1);
}

__attribute__((noinline)) void change(const char* program) {
    grown[2] = 7.5; /* KEPT */
    MPI_Barrier(MPI_COMM_WORLD);
    soil(500);
    void* larger = std::realloc(grown, 4000); /* REALLOC */
    grown = static_cast<double*>(larger);
    const int file = open(program, O_RDONLY);
    if (read(file, loaded, 160) != 160) { /* READ */
        std::abort();
    }
    close(file);
    std::free(dangling); /* FREE */
}

__attribute__((noinline)) void work() {
    soil(12);
    ofWorker = static_cast<double*>(std::malloc(96)); /* WORKER */
    freedByWorker = static_cast<double*>(std::malloc(200));
    std::free(freedByWorker); /* FREED_BY_WORKER */
    asm volatile("" ::: "memory");
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double local = 1;
    ofMain = &local;
    allocate(); /* ALLOCATE */
    for (int step = 0; step < 10; ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    change(argv[0]);
    if (argc > 1) {
        std::thread(work).join();
    }
    sum = diffusion->viscosity + diffusion->conductivity; /* SUM */
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LAST */
}
