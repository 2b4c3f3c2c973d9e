// What any recorder has to pay on this machine. It prints nanoseconds: for one reading of the processor's
// clock, and per byte for a copy, a hash and a write to a new file in the given directory.
#include "tracelib/format/logs/data_log.h"

#include <chrono>
#include <cstdio>
#include <fcntl.h>
#include <unistd.h>
#include <vector>
#include <x86intrin.h>

namespace {

template <typename Work>
double nanosecondsEach(int times, Work work) {
    const auto begin = std::chrono::steady_clock::now();
    for (int i = 0; i < times; ++i) {
        work();
        asm volatile("" ::: "memory");
    }
    return std::chrono::duration<double, std::nano>(std::chrono::steady_clock::now() - begin).count() / times;
}

} // namespace

int main(int argc, char** argv) {
    const int file = argc == 2 ? ::open(argv[1], O_TMPFILE | O_WRONLY, 0600) : -1;
    if (file < 0) {
        std::fputs("usage: bench_floor DIRECTORY\n", stderr);
        return 2;
    }
    constexpr std::size_t kBytes = 16 << 20;
    constexpr int kTimes = 16;
    const std::vector<char> from(kBytes, 1);
    std::vector<char> to(kBytes, 2);
    asm volatile("" : : "r"(from.data()), "r"(to.data()));
    volatile std::uint64_t sink = 0;
    bool written = true;
    const double clock = nanosecondsEach(1'000'000, [&] { sink = __rdtsc(); });
    const double copy = nanosecondsEach(kTimes, [&] { std::memcpy(to.data(), from.data(), kBytes); });
    const double hash =
        nanosecondsEach(kTimes, [&] { sink = stopline::trace::contentHash(from.data(), kBytes); });
    const double write =
        nanosecondsEach(kTimes, [&] { written = written && ::write(file, from.data(), kBytes) == kBytes; });
    std::printf("clock %.1f copy %.3f hash %.3f write %.3f\n", clock, copy / kBytes, hash / kBytes,
                write / kBytes);
    return written ? 0 : 1;
}
