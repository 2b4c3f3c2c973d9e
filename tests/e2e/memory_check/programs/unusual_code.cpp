// Leaves the usual flow of control in many ways, and then reads past a block. That is found only if the
// replay has stayed in the checked code. With an argument, a call that cannot be replayed comes first.
#include <mpi.h>

#include <csetjmp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <stdexcept>
#include <thread>
#include <vector>

namespace {

std::jmp_buf back;
volatile std::sig_atomic_t signals = 0;

int recurse(int depth, bool throws) {
    const std::vector<int> local(3, depth);
    if (depth == 0 && throws) {
        throw std::runtime_error("the bottom");
    }
    return depth == 0 ? 0 : recurse(depth - 1, throws) + local[2];
}

int leaveFunctions() {
    if (setjmp(back) == 0) {   // NOLINT: the jump is the subject
        std::longjmp(back, 1); // NOLINT
    }
    try {
        return recurse(5, true);
    } catch (const std::runtime_error&) {
        return recurse(5, false);
    }
}

int useThreads() {
    int total = 0;
    for (int round = 0; round < 3; ++round) {
        std::thread([&total] { total += leaveFunctions(); }).join();
    }
    return total;
}

/// The second library takes the addresses of the first.
int useLibraries() {
    int loaded = 0;
    for (const char* name : {"libresolv.so.2", "libthread_db.so.1", "libresolv.so.2"}) {
        if (void* library = dlopen(name, RTLD_NOW)) {
            loaded += dlclose(library) + 1;
        }
    }
    return loaded;
}

int succeed(void* /*state*/, MPI_Status* /*status*/) {
    return MPI_SUCCESS;
}

/// glibc keeps these small chunks marked as used, until it joins them for a larger block.
void freeSmallBlocks() {
    std::vector<std::vector<char>> blocks(1000, std::vector<char>(24));
    blocks.clear();
    static const auto kKept = std::move(blocks); // freeing a large block would join them now
}

void waitForGeneralizedRequest() {
    MPI_Request request = MPI_REQUEST_NULL;
    MPI_Grequest_start(
        succeed, [](void*) { return 0; }, [](void*, int) { return 0; }, nullptr, &request);
    MPI_Grequest_complete(request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
}

} // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): it is caught
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const volatile int count = 5;
    auto* cells = static_cast<double*>(std::calloc(count, sizeof(double))); /* cells */
    if (argc > 1) {
        freeSmallBlocks();
        waitForGeneralizedRequest();
        const std::vector<char> larger(4000);
    }
    std::signal(SIGUSR1, [](int) { signals = signals + 1; });
    std::raise(SIGUSR1);
    std::printf("%d %d %d %d\n", leaveFunctions(), useThreads(), useLibraries(), int{signals});
    MPI_Barrier(MPI_COMM_WORLD);
    // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): the error to be found
    const volatile double beyond = cells[count]; /* beyond */
    static_cast<void>(beyond);
    std::free(cells);
    MPI_Finalize();
}
