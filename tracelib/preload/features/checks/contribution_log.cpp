#include "tracelib/preload/features/checks/contribution_log.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/features/checks/arguments.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/process/library_work.h"

#include <fcntl.h>

namespace stopline::preload {

namespace {

/// False if the memory is unreadable.
bool appendToContribution(trace::Contribution& contribution, Word address, std::int64_t bytes) {
    const auto size = static_cast<std::size_t>(bytes);
    if (size > sizeof contribution.data - contribution.bytes || !rank.readable.has(address, size)) {
        return false;
    }
    std::memcpy(contribution.data + contribution.bytes, fromWord<const void*>(address), size);
    contribution.bytes = static_cast<std::uint8_t>(contribution.bytes + size);
    return true;
}

bool packContribution(trace::Contribution& contribution, const TypeLayout& layout, Word buffer,
                      std::int64_t count) {
    if (layout.runs.empty()) {
        return appendToContribution(contribution, buffer + layout.start, count * layout.size);
    }
    for (Word element = buffer; count-- > 0; element += layout.extent) {
        for (const trace::Run& run : layout.runs) {
            for (std::int64_t i = 0; i < run.count; ++i) {
                if (!appendToContribution(contribution, element + run.offset + i * run.stride, run.bytes)) {
                    return false;
                }
            }
        }
    }
    return true;
}

} // namespace

void ContributionLog::open(const trace::DataControl& control) {
    if (control.recent.contributionsDescriptor == 0) {
        return;
    }
    const long file =
        reopenDescriptor(control.agent, control.recent.contributionsDescriptor, O_RDWR | O_CLOEXEC);
    if (file >= 0) {
        m_rings =
            static_cast<trace::ContributionRings*>(mapAside(file, sizeof *m_rings, PROT_READ | PROT_WRITE));
        kernel(SYS_close, file);
    }
}

void ContributionLog::noteReduction(const LoggedCall& call) {
    using trace::ContributionRings;
    constexpr auto kMostBytes = static_cast<std::int64_t>(trace::Contribution::kMostBytes);
    const std::int64_t count = call.get(Role::RecvCount);
    if (count <= 0 || count > kMostBytes || call.events == Events::None ||
        call.spec->timing == Timing::Persistent || rank.phase != Phase::Live) {
        return;
    }
    const TypeLayout* layout = dataLog.layouts.ofUnchecked(call.get<MPI_Datatype>(Role::RecvType));
    if (layout == nullptr || layout->size <= 0 || layout->size > kMostBytes / count) {
        return;
    }
    const bool inPlace = isInPlace(call.get<const void*>(Role::SendBuffer));
    trace::Contribution contribution;
    if (const LibraryWork work(trace::LibraryPart::DataLog, LibraryWork::Reads::Buffer); !packContribution(
            contribution, *layout, call.get(inPlace ? Role::RecvBuffer : Role::SendBuffer), count)) {
        return;
    }
    if (!std::exchange(m_knowsOperations, true)) {
        findOperations();
    }
    // The end of the thread's open poll comes first.
    const std::uint64_t endsPoll = rank.openPolls.load(std::memory_order_relaxed) >> pollSlot() & 1;
    contribution.event = rank.recorder.lastEvent() + endsPoll + 1;
    contribution.operation = operationOf(call);
    if (layout->signature.uniform()) {
        contribution.type = layout->signature.runs[0].type;
        contribution.elementBytes = layout->signature.runs[0].bytes;
    }
    const bool isSum = trace::operationNames()[contribution.operation] == "SUM";
    const ContributionRings::Ring ring = isSum ? ContributionRings::kSums : ContributionRings::kOthers;
    ContributionRings::Slot& slot = m_rings->rings[ring][m_counts[ring]++ % ContributionRings::kSlots];
    slot.event.store(0, std::memory_order_relaxed);
    std::atomic_thread_fence(std::memory_order_release);
    slot.contribution = contribution;
    slot.event.store(contribution.event, std::memory_order_release);
}

} // namespace stopline::preload
