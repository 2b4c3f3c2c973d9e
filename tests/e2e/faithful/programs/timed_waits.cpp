// After the line marked STOP, checks that no clock has gone back and that timed waits take their time.
#include <condition_variable>
#include <cstdio>
#include <future>
#include <mpi.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <vector>

using namespace std::chrono_literals;

static double seconds(const timespec& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) * 1e-9;
}

static timespec now(clockid_t id, long laterNs = 0) {
    timespec time{};
    clock_gettime(id, &time);
    return {time.tv_sec + (time.tv_nsec + laterNs) / 1000000000, (time.tv_nsec + laterNs) % 1000000000};
}

static std::vector<double> readClocks() {
    return {MPI_Wtime(),
            seconds(now(CLOCK_REALTIME)),
            seconds(now(CLOCK_MONOTONIC)),
            seconds(now(CLOCK_PROCESS_CPUTIME_ID)),
            static_cast<double>(clock()),
            static_cast<double>(time(nullptr))};
}

static double trueSeconds() {
    timespec time{};
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
    return seconds(time);
}

template <typename Wait>
static int lasts(Wait wait) {
    const double begin = trueSeconds();
    wait();
    return trueSeconds() - begin > 0.045 ? 1 : 0;
}

static int countFullWaits() {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable condition;
    std::promise<int> promise;
    sem_t semaphore;
    sem_init(&semaphore, 0, 0);
    timespec until{};
    return lasts([&] { condition.wait_for(lock, 50ms); }) +
           lasts([&] { condition.wait_until(lock, std::chrono::system_clock::now() + 50ms); }) +
           lasts([&] { promise.get_future().wait_for(50ms); }) +
           lasts([&] { sem_timedwait(&semaphore, &(until = now(CLOCK_REALTIME, 50000000))); }) + lasts([&] {
               clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(until = now(CLOCK_MONOTONIC, 50000000)),
                               nullptr);
           });
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    // A replay gets through this loop without the time passing.
    for (const clock_t begin = clock(); clock() - begin < CLOCKS_PER_SEC / 20;) {
    }
    const std::vector<double> before = readClocks();
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD); // STOP
    const std::vector<double> after = readClocks();
    int forward = 0;
    for (std::size_t i = 0; i < before.size(); ++i) {
        forward += after[i] >= before[i] ? 1 : 0;
    }
    std::future<int> other = std::async(std::launch::async, countFullWaits);
    const int own = countFullWaits();
    std::printf("%d clocks, %d waits, %d in a thread\n", forward, own, other.get());
    MPI_Finalize();
}
