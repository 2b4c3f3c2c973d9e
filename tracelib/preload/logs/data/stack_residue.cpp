#include "tracelib/preload/logs/data/stack_residue.h"

#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/memory/memory_check.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>

namespace stopline::preload {

constinit StackResidue stackResidue{};

namespace {

/// So much dead stack is copied at each return.
constexpr Word kNearBytes = 4096;

} // namespace

void StackResidue::exchangeBytes(const LoggedCall& call) {
    constexpr std::uint64_t kKey = 0x72'6573'6964'7565;
    constexpr Word kMostBytes = 256;
    if (&thread != dataLog.owner) {
        return;
    }
    const Word buffer = call.get(Role::SendBuffer);
    const Word bytes = call.get(Role::SendCount);
    m_live = {};
    if (static_cast<std::uint64_t>(buffer - toWord(__builtin_frame_address(0))) > 2 * kNearBytes ||
        bytes <= 0 || bytes > kMostBytes || call.get<MPI_Datatype>(Role::SendType) != mpi.predefined.byte)
        [[likely]] {
        return;
    }
    trace::InputRecord record{};
    record.key = kKey ^ dataLog.state.position.calls;
    if (rank.replays()) {
        std::uint64_t cursor = 0;
        const trace::InputRecord* found =
            dataLog.replayer.findInput({.key = record.key, .mainThread = true, .onlyFailure = true}, cursor);
        m_live = found != nullptr ? found->data() : m_live;
    } else if (rank.readable.has(buffer, static_cast<std::size_t>(bytes))) {
        dataLog.logger.input(record, {fromWord<const std::byte*>(buffer), static_cast<std::size_t>(bytes)});
    }
}

void StackResidue::noteReturn() {
    if (&thread != dataLog.owner || dataLog.state.pollOpen || memoryCheck.isOn() ||
        !rank.dataControl->descendsFromLive()) {
        return;
    }
    const Word end = toWord(programsStack());
    const Word begin = end - kNearBytes;
    if (m_copy == nullptr) {
        m_copy = static_cast<std::byte*>(mapAside(-1, kCopyBytes, PROT_READ | PROT_WRITE));
        m_begin = end - kCopyBytes / 2;
        m_lowest = m_highest = end;
    }
    if (m_copy != nullptr && begin >= m_begin && end <= m_begin + kCopyBytes) {
        m_lowest = std::min(m_lowest, begin);
        m_highest = std::max(m_highest, end);
        std::memcpy(m_copy + (begin - m_begin), fromWord<const void*>(begin), kNearBytes);
    }
}

std::span<const std::byte> StackResidue::liveMessage(std::uint64_t liveHash) const {
    if (m_live.empty() || trace::contentHash(m_live.data(), m_live.size()) != liveHash) {
        return {};
    }
    return m_live;
}

bool StackResidue::explains(std::span<const std::byte> message, std::span<const std::byte> live) const {
    const Word begin = toWord(message.data());
    if (m_copy == nullptr || begin < m_lowest || begin + std::ssize(message) > m_highest || live.empty() ||
        live.size() != message.size()) {
        return false;
    }
    const std::byte* dead = m_copy + (begin - m_begin);
    for (std::size_t i = 0; i < message.size(); ++i) {
        if (message[i] != live[i] && message[i] != dead[i]) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::preload
