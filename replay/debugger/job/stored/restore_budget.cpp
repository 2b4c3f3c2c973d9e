#include "replay/debugger/job/stored/restore_budget.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

RestoreBudget::RestoreBudget() {
    const process::HostMemory host = process::HostMemory::read();
    m_limit = host.total;
    m_room = host.available;
    if (const std::optional<std::uint64_t> slurm = process::slurmMemoryLimit()) {
        const std::uint64_t free =
            *slurm - std::min(*slurm, process::ProcessUse::of(::getpid()).residentBytes);
        if (free < m_room) {
            m_limit = *slurm;
            m_room = free;
            m_isOfSlurm = true;
        }
    }
    // The agents keep the same reserve.
    m_room -= std::min(m_room, std::min(m_limit, std::uint64_t{16} << 30) / 16);
}

RankNeed RestoreBudget::needOf(std::span<const agent::CheckpointImage> images) const {
    constexpr std::uint64_t kToolBytes = std::uint64_t{64} << 20; // an agent and a gdb
    constexpr std::uint64_t kLeastPartOfRoom = 64; // small ranks get further checkpoints, to move faster
    std::uint64_t copy = 0;
    std::uint64_t history = 0;
    std::uint64_t log = 0; // the temporary folder may be in memory
    for (const agent::CheckpointImage& image : images) {
        std::uint64_t stored = 0;
        for (const agent::ImageRange& run : image.runs) {
            stored += run.bytes();
        }
        const std::uint64_t memory = std::max(stored, image.checkpoint.bytes);
        copy = std::max(copy, memory);
        history += image.isOfEnd() ? 0 : memory;
        log += image.dataBytes() - stored;
    }
    RankNeed need;
    need.restingBytes = history + copy + log + kToolBytes;
    if (history == 0) {
        need.checkpointBytes = copy;
        need.movingBytes = need.restingBytes;
        return need;
    }
    // A move needs a checkpoint at its destination, a probe, and a past process with its gdb.
    need.checkpointBytes = std::max(history + copy + copy / 8, m_room / kLeastPartOfRoom);
    need.movingBytes = need.restingBytes - history + need.checkpointBytes + 2 * copy + kToolBytes;
    return need;
}

QString RestoreBudget::roomText() const {
    return (m_isOfSlurm ? u"only %1 of Slurm's limit of %2 are free"_s
                        : u"only %1 of the host's or the cgroup's %2 are free"_s)
        .arg(bytesText(m_room), bytesText(m_limit));
}

} // namespace stopline::replay
