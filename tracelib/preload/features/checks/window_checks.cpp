#include "tracelib/preload/features/checks/window_checks.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/features/checks/arguments.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstring>

namespace stopline::preload {

namespace {

constinit thread_local std::uint64_t syncBegan __attribute__((tls_model("initial-exec"))) = 0;

std::uint64_t exactTime() {
    return std::uint64_t(clockNow());
}

bool needsTimes(WindowAction action) {
    return action == WindowAction::Lock || action == WindowAction::Sync ||
           action == WindowAction::FlushLocal || action == WindowAction::Flush;
}

/// Processes of one kernel share CLOCK_MONOTONIC.
std::uint32_t clockIdentity() {
    char text[64] = {};
    readText("/proc/sys/kernel/random/boot_id", text, sizeof text);
    return std::uint32_t(trace::contentHash(text, std::strlen(text)));
}

} // namespace

void WindowChecks::before(const CheckedCall& call) {
    const WindowAction action = call.spec->window;
    if (action == WindowAction::Access) {
        logTransfer(call);
        m_fetchesWithRequests |= call.has(Role::Request) && call.has(Role::RecvBuffer);
    } else if (action == WindowAction::Create || action == WindowAction::Attach) {
        m_buffers.checkWindow(call);
    } else if (action == WindowAction::Free || action == WindowAction::Detach) {
        forget(call);
    } else if (action >= WindowAction::FlushLocal) {
        // Not afterwards: by then a peer may rightly have written to a buffer that lies in a window.
        m_open.completeTransfers(call);
    }
    if (needsTimes(action)) {
        syncBegan = exactTime();
    }
    if (m_memoryCount != 0 && (action == WindowAction::Access || exchangesData(call.spec->action)) &&
        call.spec->timing != Timing::Persistent) {
        logLocalUses(call);
    }
}

void WindowChecks::after(const CheckedCall& call) {
    const WindowAction action = call.spec->window;
    const bool mayFetch = m_fetchesWithRequests && call.spec->action == Action::Complete &&
                          (!call.has(Role::Flag) || *call.get<const int*>(Role::Flag) != 0) &&
                          (!call.has(Role::OutCount) || *call.get<const int*>(Role::OutCount) != 0);
    if (action >= WindowAction::Create && action <= WindowAction::Attach) {
        logWindow(call);
    } else if (needsTimes(action) || mayFetch) {
        AccessRecord record;
        record.kind = AccessRecord::Kind::Sync;
        record.end = exactTime();
        record.begin = mayFetch ? record.end : syncBegan;
        m_log.write(call.mark, record);
    }
}

void WindowChecks::logTransfer(const CheckedCall& call) {
    const auto type = call.get<MPI_Datatype>(call.has(Role::TargetType) ? Role::TargetType : Role::SendType);
    const Word count = call.has(Role::TargetCount) ? call.get(Role::TargetCount) : 1;
    MPI_Aint start = 0;
    MPI_Aint span = 0;
    if (m_log.full() || call.get<int>(Role::Target) < 0 || count <= 0 || keyOf(type) == 0 ||
        type == mpi.predefined.datatypeNull ||
        mpi.real.Type_get_true_extent(type, &start, &span) != MPI_SUCCESS) {
        return;
    }
    const trace::TypeSignature signature = m_types.factsOf(type).signature;
    const TypeLayout* layout = m_types.layoutOf(type);
    if (layout == nullptr || layout->size == 0) {
        return;
    }
    const Region all = Region{start, span, count, layout->extent}.ascending();
    AccessRecord record;
    record.kind = AccessRecord::Kind::Transfer;
    record.writes = writesTarget(call);
    record.address =
        std::clamp(call.get(Role::TargetOffset), 1 - AccessRecord::kLimit, AccessRecord::kLimit - 1);
    record.first = all.begin;
    record.bytes = all.end() - all.begin;
    record.operation = operationOf(call);
    if (signature.uniform()) {
        record.type = signature.runs[0].type;
        record.typeBytes = signature.runs[0].bytes;
    }
    std::size_t seen = 0;
    forEachRegionOf(*layout, 0, count, [&](const Region& region) {
        record.add(region);
        return ++seen < AccessRecord::kMostRegions;
    });
    record.begin = exactTime();
    m_log.write(call.mark, record);
}

void WindowChecks::logWindow(const CheckedCall& call) {
    const WindowAction action = call.spec->window;
    const bool allocates = action == WindowAction::Allocate || action == WindowAction::AllocateShared;
    AccessRecord record;
    record.address = allocates ? *call.get<const Word*>(Role::WindowBase) : call.get(Role::WindowBase);
    record.bytes = std::min(call.get(Role::WindowBytes), AccessRecord::kLimit - 1);
    record.unit = call.has(Role::WindowUnit) ? call.get(Role::WindowUnit) : 1;
    record.argument = std::uint8_t(call.argument(Role::WindowBase));
    record.host = action == WindowAction::Attach ? 0 : clockIdentity();
    m_log.write(call.mark, record);
    if (record.bytes > 0 && m_memoryCount < std::size(m_memory)) {
        m_memory[m_memoryCount++] = {action == WindowAction::Attach ? call.get<MPI_Win>(Role::Window)
                                                                    : *call.get<const MPI_Win*>(Role::Window),
                                     record.address, record.bytes};
    }
}

void WindowChecks::logLocalUses(const CheckedCall& call) {
    const std::span<const BufferUse> uses = m_buffers.usesOf(call);
    for (const bool output : {false, true}) {
        AccessRecord record;
        record.kind = AccessRecord::Kind::Local;
        record.writes = output;
        for (const BufferUse& use : uses) {
            for (const Region& region : use.regions.first(
                     use.output == output ? std::min(use.regions.size(), AccessRecord::kMostRegions) : 0)) {
                const auto holdsIt = [&region](const Memory& one) {
                    return region.overlaps({one.begin, one.bytes, 1, 0});
                };
                if (std::any_of(m_memory, m_memory + m_memoryCount, holdsIt)) {
                    record.add(region);
                }
            }
        }
        if (record.regionCount != 0) {
            m_log.write(call.mark, record);
        }
    }
}

void WindowChecks::forget(const CheckedCall& call) {
    const bool frees = call.spec->window == WindowAction::Free;
    if (frees && call.get(Role::Window) == 0) {
        return;
    }
    const auto window = frees ? *call.get<const MPI_Win*>(Role::Window) : call.get<MPI_Win>(Role::Window);
    if (frees) {
        m_open.forgetTransfers(window);
    }
    m_memoryCount -= std::ranges::remove_if(std::span(m_memory, m_memoryCount), [&](const Memory& one) {
                         return one.window == window && (frees || one.begin == call.get(Role::WindowBase));
                     }).size();
}

} // namespace stopline::preload
