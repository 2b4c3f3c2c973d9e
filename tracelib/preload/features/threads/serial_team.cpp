#include "tracelib/preload/features/threads/serial_team.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <cstdlib>
#include <unistd.h>
#include <utility>

namespace stopline::preload {

__thread SerialTeam::Member* SerialTeam::member __attribute__((tls_model("initial-exec")));

namespace {

constinit bool serialIsEnabled = false;
/// Regions whose threads wait for each other, and run in parallel from then on.
constinit std::atomic<const void*> parallelRegions[64] = {};
constinit std::atomic<unsigned> parallelRegionCount{0};

} // namespace

void SerialTeam::enable() {
    serialIsEnabled = true;
    // libomp would otherwise combine reductions and run tasks inside its barriers.
    setenv("KMP_FORCE_REDUCTION", "critical", 1);
    setenv("KMP_TASKING", "0", 1);
}

bool SerialTeam::isEnabled() {
    return serialIsEnabled && rank.owner;
}

SerialTeam::SerialTeam(const void* region)
    : m_region(region),
      m_running(std::count(std::begin(parallelRegions), std::end(parallelRegions), region) != 0 ? kReleased
                                                                                                : 0) {}

void SerialTeam::run(std::uint32_t number, std::uint32_t size, Call<> work) {
    Member own{this, number, size};
    Member* const outer = std::exchange(member, &own);
    awaitTurn(own);
    work();
    member = outer;
    passTurn(own);
}

/// The first thread cannot leave a barrier before the last one has come.
void SerialTeam::passTurn(const Member& own) {
    if (std::uint32_t running = own.number;
        m_running.compare_exchange_strong(running, (own.number + 1) % own.size)) {
        futexWake(m_running);
    }
}

void SerialTeam::awaitTurn(const Member& own) {
    // Rounds are counted instead of time, which also passes while gdb has stopped the rank.
    constexpr std::int64_t kRoundNs = 100'000'000;
    constexpr unsigned kMostRounds = 100;
    const KeepErrno keep;
    unsigned rounds = 0;
    for (std::uint32_t running = m_running; running != own.number && running != kReleased;) {
        futexWait(m_running, running, kRoundNs);
        const std::uint32_t before = std::exchange(running, m_running.load());
        rounds = running != before || rank.holder.load() != 0 ? 0 : rounds + 1;
        if (rounds == kMostRounds) {
            if (!rank.replays()) {
                trace::reportTimeout("a serial thread");
            }
            releaseAll();
        }
    }
}

void SerialTeam::releaseAll() {
    if (m_running.exchange(kReleased) == kReleased) {
        return;
    }
    futexWake(m_running);
    const unsigned count = parallelRegionCount++;
    parallelRegions[count % std::size(parallelRegions)] = m_region;
    constexpr char kText[] =
        "stopline: an OpenMP region runs in parallel in spite of --serial-threads, because one "
        "of its threads waits for another or has run for 10 seconds\n";
    if (count == 0 && !rank.replays()) {
        kernel(SYS_write, STDERR_FILENO, kText, sizeof kText - 1);
    }
}

long SerialTeam::meet(Call<> barrier) {
    Member* const own = std::exchange(member, nullptr); // libomp's barriers call each other
    if (own != nullptr) {
        own->team->passTurn(*own);
    }
    const long result = barrier();
    member = own;
    if (own != nullptr) {
        own->team->awaitTurn(*own);
    }
    return result;
}

void SerialTeam::release() {
    if (member != nullptr && member->size > 1) {
        member->team->releaseAll();
    }
}

} // namespace stopline::preload
