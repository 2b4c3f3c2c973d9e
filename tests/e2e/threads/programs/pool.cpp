// A pool of threads takes jobs from a queue. Each step leaves a hash of who did what, and when.
#include "chance.h"

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <mpi.h>
#include <mutex>
#include <random>
#include <semaphore.h>
#include <shared_mutex>
#include <thread>
#include <vector>

constexpr int kSteps = 12;
unsigned long history[kSteps];
unsigned long hash;

namespace {

std::mutex queueMutex;
std::condition_variable changed;
std::shared_mutex resultMutex;
sem_t finished;
int jobs;
bool ends;

/// Takes a time that no replay repeats.
void dawdle() {
    const unsigned local = chance();
    for (volatile unsigned turn = local % 40000; turn != 0; turn = turn - 1) {
    }
    if (local % 3 == 0) {
        std::this_thread::yield();
    }
}

void work(unsigned me) {
    for (unsigned long own = std::random_device()();;) {
        std::unique_lock lock(queueMutex);
        while (jobs == 0 && !ends) {
            if (me == 0) {
                own +=
                    changed.wait_for(lock, std::chrono::milliseconds(1)) == std::cv_status::timeout ? 1 : 0;
            } else {
                changed.wait(lock);
            }
        }
        if (jobs == 0) {
            return;
        }
        const int job = jobs--;
        lock.unlock();
        dawdle();
        own += static_cast<unsigned long>(std::chrono::steady_clock::now().time_since_epoch().count());
        {
            const std::shared_lock reading(resultMutex);
            own ^= hash;
        }
        const std::lock_guard writing(resultMutex);
        hash = hash * 1000003 + own + job * 8UL + me;
        sem_post(&finished);
    }
}

} // namespace

int main(int argc, char** argv) {
    int level = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    sem_init(&finished, 0, 0);
    std::vector<std::thread> pool;
    for (int step = 0; step < kSteps; step++) {
        if (step < 4) {
            pool.emplace_back(work, step);
        }
        for (int job = 0; job < 30; job++) {
            const std::lock_guard lock(queueMutex);
            jobs++;
            changed.notify_one();
        }
        for (int job = 0; job < 30; job++) {
            sem_wait(&finished);
        }
        unsigned long all = 0;
        history[step] = hash;
        MPI_Allreduce(&history[step], &all, 1, MPI_UNSIGNED_LONG, MPI_BXOR, MPI_COMM_WORLD);
    }
    std::printf("hash %lu\n", hash); /* LATE */
    {
        const std::lock_guard lock(queueMutex);
        ends = true;
    }
    changed.notify_all();
    for (std::thread& thread : pool) {
        thread.join();
    }
    MPI_Finalize();
}
