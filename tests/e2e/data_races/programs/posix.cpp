#include "fix.h"

#define OMPI_SKIP_MPICXX
#include <mpi.h>

#include <atomic>
#include <condition_variable>
#include <cstdio>
#include <future>
#include <semaphore.h>
#include <shared_mutex>
#include <thread>
#include <vector>

struct Totals {
    long hits = 0;
    long misses = 0;
} totals;
int version;
int message;
#ifdef FIXED
std::atomic<int> ready;
#else
volatile int ready;
#endif

namespace {

template <typename Work>
void inTwoThreads(const Work& work) {
    std::thread first(work, 0);
    std::thread second(work, 1);
    first.join();
    second.join();
}

void takesTwoLocks() {
    std::mutex locks[2];
    inTwoThreads([&](int number) {
        FIX(number = 0;)
        const std::lock_guard guard(locks[number]);
        totals.misses++; /* count */
    });
}

void writesAsReader() {
    std::shared_mutex lock;
    inTwoThreads([&](int number) {
#ifdef FIXED
        const std::unique_lock guard(lock);
#else
        const std::shared_lock guard(lock);
#endif
        version = number; /* reader */
    });
}

void pollsFlag() {
    inTwoThreads([](int number) {
        if (number == 0) {
            message = 7;
            std::atomic_signal_fence(std::memory_order_seq_cst); // or the compiler may swap the stores
            ready = 1;                                           /* raise */
        }
        while (ready == 0) { /* poll */
        }
        std::printf("%d\n", message);
    });
}

// The rest is correct in both forms.

void synchronises() {
    std::mutex mutex;
    std::condition_variable changed;
    std::once_flag once;
    std::atomic<int> turn{0};
    std::vector<int> queue;
    pthread_barrier_t barrier;
    pthread_barrier_init(&barrier, nullptr, 2);
    sem_t posted;
    sem_init(&posted, 0, 0);
    int slots[2] = {};
    int setting = 0;
    inTwoThreads([&, shared = std::make_shared<int>(1)](int number) {
        static const std::vector<int> table(8, 1);
        std::call_once(once, [&] { setting = 2; });
        slots[number] = table[3] + setting + *shared;
        pthread_barrier_wait(&barrier);
        slots[1 - number]++;
        while (turn.load(std::memory_order_acquire) != number) {
        }
        setting++;
        turn.store(number + 1, std::memory_order_release);
        number == 0 ? (message++, sem_post(&posted)) : (sem_wait(&posted), message++);
        std::unique_lock guard(mutex);
        queue.push_back(number);
        changed.notify_all();
        changed.wait(guard, [&] { return queue.size() == 2; });
    });
    std::promise<std::vector<int>> promise;
    auto future = promise.get_future();
    std::thread producer([&] { promise.set_value({++setting}); });
    setting += future.get().front();
    producer.join();
}

} // namespace

int main(int argc, char** argv) {
    int level = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    takesTwoLocks();
    writesAsReader();
    pollsFlag();
    synchronises();
    MPI_Finalize();
}
