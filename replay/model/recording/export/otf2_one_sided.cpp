#include "replay/model/recording/export/otf2_one_sided.h"

#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

using trace::CallClass;
using trace::FunctionId;

namespace {

constexpr std::uint64_t kOnlyLock = 0; ///< MPI has one lock for each window and target
constexpr OTF2_RmaSyncLevel kFullSync = OTF2_RMA_SYNC_LEVEL_PROCESS | OTF2_RMA_SYNC_LEVEL_MEMORY;

bool isWindowCollective(FunctionId function) {
    const CallClass kind = trace::functionClass(function);
    return kind == CallClass::WinCreate || kind == CallClass::WinFree || kind == CallClass::WinCollective;
}

/// Undefined stands for all members of the window.
std::uint32_t remoteOf(const trace::EventDetails& arguments) {
    return arguments.sendPeer >= 0 ? static_cast<std::uint32_t>(arguments.sendPeer) : OTF2_UNDEFINED_UINT32;
}

OTF2_RmaAtomicType atomicTypeOf(FunctionId function) {
    switch (function) {
    case FunctionId::Accumulate:
    case FunctionId::Raccumulate:
        return OTF2_RMA_ATOMIC_TYPE_ACCUMULATE;
    case FunctionId::Compare_and_swap:
        return OTF2_RMA_ATOMIC_TYPE_COMPARE_AND_SWAP;
    default:
        return OTF2_RMA_ATOMIC_TYPE_FETCH_AND_ACCUMULATE;
    }
}

} // namespace

OTF2_RmaWinRef Otf2OneSided::windowOf(const Call& call) const {
    const DetailsPtr argumentsOwner = m_timeline.sharedDetails(m_rank, call.beginDetails);
    const trace::EventDetails& arguments = *argumentsOwner;
    CommIndex window = arguments.sendPeer == kProcNull ? kNoComm : arguments.comm;
    if (call.end.value() != 0) {
        const DetailsPtr resultOwner = m_timeline.sharedDetails(m_rank, call.endDetails);
        const trace::EventDetails& result = *resultOwner;
        if (result.error != trace::ErrorClass::Success || !result.flag) {
            return OTF2_UNDEFINED_RMA_WIN;
        }
        if (trace::functionClass(arguments.function) == CallClass::WinCreate) {
            window = result.newComm;
        }
    }
    return m_definitions.window(m_rank, window);
}

OTF2_GroupRef Otf2OneSided::groupOf(const trace::EventDetails& arguments) {
    const std::vector<std::int32_t>& members = m_timeline.comm(m_rank, arguments.comm).members;
    std::vector<std::int32_t> ranks;
    for (const std::int32_t peer : arguments.peers) {
        if (peer >= 0 && peer < std::ssize(members)) {
            ranks.push_back(members[static_cast<std::size_t>(peer)]);
        }
    }
    return m_definitions.group(ranks);
}

void Otf2OneSided::begin(Stamp at, CallRef ref, const Call& call) {
    const OTF2_RmaWinRef window = windowOf(call);
    if (window == OTF2_UNDEFINED_RMA_WIN) {
        return;
    }
    const DetailsPtr argumentsOwner = m_timeline.sharedDetails(m_rank, call.beginDetails);
    const trace::EventDetails& arguments = *argumentsOwner;
    if (isWindowCollective(arguments.function)) {
        OTF2_EvtWriter_RmaCollectiveBegin(at.writer, nullptr, at.time);
    } else if (arguments.function == FunctionId::Win_lock || arguments.function == FunctionId::Win_lock_all) {
        // MPI may take the lock later, so the moment of acquiring it is unknown.
        const bool exclusive =
            arguments.function == FunctionId::Win_lock && arguments.mode == trace::kLockExclusive;
        OTF2_EvtWriter_RmaRequestLock(at.writer, nullptr, at.time, window, remoteOf(arguments), kOnlyLock,
                                      exclusive ? OTF2_LOCK_EXCLUSIVE : OTF2_LOCK_SHARED);
    } else if (const auto transfer = m_timeline.transferOf(ref)) {
        startTransfer(at, window, *transfer, arguments);
    }
}

void Otf2OneSided::startTransfer(Stamp at, OTF2_RmaWinRef window, TransferIndex index,
                                 const trace::EventDetails& arguments) {
    const Transfer transfer = m_timeline.transfer(index);
    const std::uint32_t target = remoteOf(arguments);
    const std::uint64_t id = index.value();
    const FunctionId function = trace::plainFunction(arguments.function);
    const bool onlyReads = function == FunctionId::Get || function == FunctionId::Rget;
    if (onlyReads) {
        OTF2_EvtWriter_RmaGet(at.writer, nullptr, at.time, window, target, transfer.bytesIn, id);
    } else if (function == FunctionId::Put || function == FunctionId::Rput) {
        OTF2_EvtWriter_RmaPut(at.writer, nullptr, at.time, window, target, transfer.bytesOut, id);
    } else {
        OTF2_EvtWriter_RmaAtomic(at.writer, nullptr, at.time, window, target, atomicTypeOf(function),
                                 transfer.bytesOut, transfer.bytesIn, id);
    }
    if (transfer.local) {
        m_completions.emplace(transfer.local->call, Completion{window, id, false});
    }
    if (transfer.remote && !onlyReads) {
        m_completions.emplace(transfer.remote->call, Completion{window, id, true});
    }
}

void Otf2OneSided::end(Stamp at, CallRef ref, const Call& call) {
    for (auto [due, last] = m_completions.equal_range(ref.call); due != last;
         due = m_completions.erase(due)) {
        const auto write =
            due->second.remote ? OTF2_EvtWriter_RmaOpCompleteRemote : OTF2_EvtWriter_RmaOpCompleteNonBlocking;
        write(at.writer, nullptr, at.time, due->second.window, due->second.transfer);
    }
    const OTF2_RmaWinRef window = windowOf(call);
    if (window == OTF2_UNDEFINED_RMA_WIN) {
        return;
    }
    const DetailsPtr argumentsOwner = m_timeline.sharedDetails(m_rank, call.beginDetails);
    const trace::EventDetails& arguments = *argumentsOwner;
    if (isWindowCollective(arguments.function)) {
        endCollective(at, window, trace::plainFunction(arguments.function));
    } else {
        synchronize(at, window, arguments);
    }
}

void Otf2OneSided::endCollective(Stamp at, OTF2_RmaWinRef window, FunctionId function) {
    bool& allocated = m_windows[window].allocated;
    OTF2_CollectiveOp operation = OTF2_COLLECTIVE_OP_BARRIER;
    OTF2_RmaSyncLevel level = OTF2_RMA_SYNC_LEVEL_PROCESS;
    if (trace::functionClass(function) == CallClass::WinCreate) {
        allocated = function == FunctionId::Win_allocate || function == FunctionId::Win_allocate_shared;
        operation =
            allocated ? OTF2_COLLECTIVE_OP_CREATE_HANDLE_AND_ALLOCATE : OTF2_COLLECTIVE_OP_CREATE_HANDLE;
        OTF2_EvtWriter_RmaWinCreate(at.writer, nullptr, at.time, window);
    } else if (function == FunctionId::Win_free) {
        operation =
            allocated ? OTF2_COLLECTIVE_OP_DESTROY_HANDLE_AND_DEALLOCATE : OTF2_COLLECTIVE_OP_DESTROY_HANDLE;
        OTF2_EvtWriter_RmaWinDestroy(at.writer, nullptr, at.time, window);
    } else {
        level = kFullSync;
    }
    OTF2_EvtWriter_RmaCollectiveEnd(at.writer, nullptr, at.time, operation, level, window,
                                    OTF2_COLLECTIVE_ROOT_NONE, 0, 0);
}

void Otf2OneSided::synchronize(Stamp at, OTF2_RmaWinRef window, const trace::EventDetails& arguments) {
    WindowState& state = m_windows[window];
    const auto withGroup = [&](OTF2_RmaSyncLevel level, OTF2_GroupRef group) {
        if (group != OTF2_UNDEFINED_GROUP) { // else the epoch began before the history starts
            OTF2_EvtWriter_RmaGroupSync(at.writer, nullptr, at.time, level, window, group);
        }
    };
    switch (arguments.function) {
    case FunctionId::Win_post:
        state.exposure = groupOf(arguments);
        withGroup(OTF2_RMA_SYNC_LEVEL_NONE, state.exposure);
        break;
    case FunctionId::Win_start:
        state.access = groupOf(arguments);
        withGroup(OTF2_RMA_SYNC_LEVEL_NONE, state.access);
        break;
    case FunctionId::Win_complete:
        withGroup(kFullSync, state.access);
        break;
    case FunctionId::Win_wait:
    case FunctionId::Win_test:
        withGroup(kFullSync, state.exposure);
        break;
    case FunctionId::Win_unlock:
    case FunctionId::Win_unlock_all:
        OTF2_EvtWriter_RmaReleaseLock(at.writer, nullptr, at.time, window, remoteOf(arguments), kOnlyLock);
        break;
    case FunctionId::Win_sync: {
        const std::vector<std::int32_t>& members = m_timeline.comm(m_rank, arguments.comm).members;
        const auto own =
            static_cast<std::uint32_t>(std::ranges::find(members, m_rank.value()) - members.begin());
        OTF2_EvtWriter_RmaSync(at.writer, nullptr, at.time, window, own, OTF2_RMA_SYNC_TYPE_MEMORY);
        break;
    }
    default:
        break;
    }
}

} // namespace stopline::replay
