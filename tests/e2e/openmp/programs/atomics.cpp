// Usage: atomics [hot | astray]. Common uses of std::atomic, among mutexes and reference counts. With an
// argument, a replay cannot follow them, and the digest depends only on the mutex.
#include <atomic>
#include <cstdio>
#include <memory>
#include <mpi.h>
#include <mutex>
#include <string>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <vector>

constexpr int kThreads = 4, kItems = 40;
std::atomic<long> next, largest, owners[kItems];
std::atomic<double> sum;
std::atomic<bool> isChosen;
std::atomic_flag spinLock = ATOMIC_FLAG_INIT;
std::mutex mutex;
unsigned long underSpinLock, underMutex, trails[kThreads];

// The kernel's id of a thread is not logged, so each replay has other delays.
static void delay(long item) {
    const timespec time{0, syscall(SYS_gettid) * 7919 * (item + 31) % 97 * 1000};
    syscall(SYS_nanosleep, &time, nullptr);
}

static void spin(int me) {
    while (spinLock.test_and_set(std::memory_order_acquire)) {
    }
    underSpinLock = underSpinLock * 31 + me;
    spinLock.clear(std::memory_order_release);
}

// NOLINTBEGIN(performance-*): the copies count references
static void work(int me, std::shared_ptr<long> factor, int spins) {
    unsigned long& trail = trails[me];
    delay(me);
    trail += isChosen.exchange(true) ? 0 : 1;
    for (long item = 0; (item = next++) < kItems;) {
        const std::shared_ptr<long> copy = factor;
        trail = trail * *copy + item;
        delay(item);
        for (double old = sum; !sum.compare_exchange_weak(old, old + 1e6 / (item + 3));) {
        }
        for (long old = largest; old < item && !largest.compare_exchange_weak(old, item);) {
        }
        long none = 0;
        if (owners[item / 3] == 0 && owners[item / 3].compare_exchange_strong(none, me + 1)) {
            ++trail;
        }
    }
    for (int round = 0; round < 5; ++round) {
        for (int i = 0; i < (spins != 0 ? spins : syscall(SYS_gettid) % 101); ++i) {
            spin(me);
        }
        delay(round);
        const std::lock_guard<std::mutex> guard(mutex);
        underMutex = underMutex * 31 + me;
    }
}

int main(int argc, char** argv) {
    const std::string mode = argc > 1 ? argv[1] : "";
    int level = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 0; step < 6; ++step) {
        std::vector<std::thread> threads;
        auto factor = std::make_shared<long>(31);
        for (int me = 0; me < kThreads; ++me) {
            const int fewSpins = mode == "astray" ? 0 : 3;
            threads.emplace_back(work, me, factor, mode == "hot" ? 10000 : fewSpins);
        }
        factor.reset();
        for (std::thread& thread : threads) {
            thread.join();
        }
        next = largest = isChosen = false;
        for (std::atomic<long>& owner : owners) {
            owner = 0;
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    if (argc > 1) {
        std::printf("digest %lx\n", underMutex);
    } else {
        std::printf("digest %lx %lx %lx %a\n", underMutex, underSpinLock, trails[0] ^ trails[1] ^ trails[2],
                    sum.load());
    }
    return MPI_Finalize();
}
// NOLINTEND(performance-*)
