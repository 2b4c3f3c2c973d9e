// Atomic accesses in a macro and of 16 bytes. With an argument, the payload is written too late.
#include <atomic>
#include <mpi.h>
#include <thread>
#define PRAGMA(text) _Pragma(#text)
struct Tagged {
    long* pointer;
    long tag;
};
std::atomic<Tagged> head;
long payload, received;
double latest, seen[64];
int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 64; ++i) {
        PRAGMA(omp atomic read)
        seen[i] = latest;
        PRAGMA(omp atomic write)
        latest = i;
    }
    std::thread reader([] {
        while (head.load().pointer == nullptr)
            std::this_thread::yield();
        received = payload;
    });
    payload = 9;
    head.store({&payload, 1});
    if (argc > 1) {
        payload = 10;
    }
    reader.join();
    return MPI_Finalize();
}
