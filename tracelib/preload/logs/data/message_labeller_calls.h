// The members of MessageLabeller that each call passes. They are inlined into the stages of the CallLogger.
#pragma once

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/message_labeller.h"

#include <utility>

namespace stopline::preload {

[[gnu::always_inline]] inline bool isNullAt(CallView call, Role role) {
    return call.has(role) && call.get(role) == 0;
}

[[gnu::always_inline]] inline bool isLabelledCollective(CallView call) {
    const Action action = call.spec->action;
    return action >= Action::Bcast && action <= Action::Alltoall && call.spec->timing == Timing::Now;
}

[[gnu::always_inline]] inline bool isLabelledMessage(CallView call) {
    return call.spec->action == Action::Message && call.has(Role::Comm) && !call.has(Role::Partitions);
}

[[gnu::always_inline]] inline bool sendsMessage(CallView call) {
    return isLabelledMessage(call) && call.has(Role::SendBuffer) &&
           call.get<int>(Role::Dest) != MPI_PROC_NULL;
}

[[gnu::always_inline]] inline bool receivesMessage(CallView call) {
    return isLabelledMessage(call) && call.has(Role::RecvBuffer) &&
           call.get<int>(Role::Source) != MPI_PROC_NULL;
}

[[gnu::always_inline]] inline void MessageLabeller::logAny(std::uint64_t key, std::uint32_t kind,
                                                           EffectList& labels) {
    if (labels.failed() || !labels.bytes().empty()) {
        log(key, kind, labels);
    }
}

[[gnu::always_inline]] inline std::optional<MessageLabeller::Communicator>
MessageLabeller::communicatorOf(CallView call, bool isChecked) {
    const auto handle = call.get<MPI_Comm>(Role::Comm);
    const RankLock lock;
    const CommEntry* entry = mpi.comms.known(keyOf(handle));
    if (entry == nullptr || entry->index == kNoComm) [[unlikely]] {
        entry = isChecked ? mpi.comms.find(rank.recorder, handle) : nullptr;
    }
    if (entry == nullptr || !entry->isCommunicator) {
        return std::nullopt;
    }
    return Communicator{.handle = handle,
                        .id = entry->id,
                        .rank = entry->rank,
                        .peers = entry->remoteSize != 0 ? entry->remoteSize : entry->size,
                        .isInter = entry->remoteSize != 0};
}

[[gnu::always_inline]] inline MessageLabeller::Block
MessageLabeller::blockOf(CallView call, const BufferRoles& roles, int peer, bool isChecked) {
    static constexpr TypeLayout kNoData{};
    // In MPI_Gatherv and its like, both buffers name the offsets, but only one has a block for each peer.
    const bool hasOffsets = call.has(roles.counts) && call.has(roles.offsets);
    if (isNullAt(call, roles.counts) || isNullAt(call, roles.types) ||
        (hasOffsets && isNullAt(call, roles.offsets))) {
        return {};
    }
    Block block{.argument = call.argument(roles.buffer), .layout = &kNoData};
    block.count = call.has(roles.counts) ? call.element(roles.counts, peer) : call.get(roles.count);
    if (block.count <= 0) {
        return block;
    }
    const auto type = call.has(roles.types) ? call.get<const MPI_Datatype*>(roles.types)[peer]
                                            : call.get<MPI_Datatype>(roles.type);
    block.layout = isChecked ? dataLog.layouts.of(type) : dataLog.layouts.ofUnchecked(type);
    if (block.layout != nullptr) {
        const std::int64_t first = hasOffsets ? call.element(roles.offsets, peer) : block.count * peer;
        block.offset = first * (call.has(roles.types) ? 1 : block.layout->extent);
    }
    return block;
}

[[gnu::always_inline]] inline bool MessageLabeller::labelSends(CallView call, bool isChecked) {
    const bool isMessage = sendsMessage(call) && call.spec->timing != Timing::Persistent;
    if (!isMessage && !isLabelledCollective(call)) {
        return true;
    }
    const std::optional<Communicator> comm = communicatorOf(call, isChecked);
    if (!comm) {
        return false;
    }
    if (!isMessage) {
        return labelCollectiveSends(call, *comm, isChecked);
    }
    const Block block = blockOf(call, kSendRoles, 0, isChecked);
    return block.layout != nullptr &&
           (block.layout->size == 0 ||
            addSend(*comm, call.get<int>(Role::Dest), call.get<int>(Role::SendTag), block));
}

[[gnu::always_inline]] inline void MessageLabeller::announce(CallView call) {
    hasAnnouncedSends = call.spec->timing == Timing::Now && labelSends(call, false);
    if (hasAnnouncedSends) {
        logAny(call.key(), trace::kSendLabels, m_sends);
    }
    m_sends.clear();
}

[[gnu::always_inline]] inline void MessageLabeller::noteTransfer(CallView call, const MPI_Status* status) {
    if (!std::exchange(hasAnnouncedSends, false) && !labelSends(call, true)) {
        return giveUp(trace::CountingObstacle::ForeignPeer);
    }
    const bool receives = receivesMessage(call);
    if (receives && call.has(Role::SendBuffer) && call.has(Role::Request)) { // its status is not reliable
        return giveUp(trace::CountingObstacle::CombinedRequest);
    }
    if (call.spec->timing != Timing::Now || (!receives && !isLabelledCollective(call))) {
        return;
    }
    const std::optional<Communicator> comm = communicatorOf(call, true);
    if (!comm) {
        giveUp(trace::CountingObstacle::ForeignPeer);
    } else if (!receives) {
        expectCollective(call, *comm);
    } else if (const std::uint64_t bytes = statusBytes(*status); bytes != 0) {
        expect({.communicator = comm->id, .source = status->MPI_SOURCE, .tag = status->MPI_TAG}, bytes, 0);
    }
}

[[gnu::always_inline]] inline bool MessageLabeller::samples(CallView call) {
    const std::uint64_t serial = dataLog.state.position.calls + 1;
    if (m_control->hashesAll != 0 || call.events == Events::None || m_sampledCall == serial) {
        return true;
    }
    std::uint32_t& sampled =
        m_sampledSeconds[(mixKey(call.spec->id, call.site) >> 40) % std::size(m_sampledSeconds)];
    const std::uint32_t second = m_control->second.load(std::memory_order_relaxed);
    if (std::exchange(sampled, second) == second) {
        return false;
    }
    m_sampledCall = serial;
    return true;
}

[[gnu::always_inline]] inline void MessageLabeller::flush(std::uint64_t key) {
    logAny(key, trace::kSendLabels, m_sends);
    logAny(key, trace::kReceiveLabels, m_receives);
    m_expectedCount = m_nextExpected = 0;
}

} // namespace stopline::preload
