#include "tracelib/preload/features/threads/unread_log.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/features/threads/thread_slots.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/log_reading.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/mman.h>

namespace stopline::preload {

constinit UnreadLog unreadLog{};

namespace {

/// Returns the instance of a thread-local variable that belongs to the thread with this pointer.
template <typename Variable>
const Variable& ofThread(const void* storage, const Variable& own) {
    return *fromWord<const Variable*>(toWord(storage) + toWord(&own) - toWord(__builtin_thread_pointer()));
}

/// Returns the position of the first record that some thread still needs, or that of the checkpoint.
std::uint64_t firstUnreadRecord(const trace::LogPosition& checkpoint) {
    std::uint64_t first = checkpoint.bytes[trace::kCallStream];
    const auto noteStream = [&](unsigned slot, const StepCursor& cursor) {
        first = std::min(first, threadLog.firstUnreadRecord(slot, cursor, checkpoint.calls));
        return 0;
    };
    const auto noteThread = [&](const void* storage) {
        if (const std::uint64_t held = ofThread(storage, logUse).heldInput; held != 0) {
            first = std::min(first, held - 1);
        }
        if (const unsigned slot = ofThread(storage, thread).slot; slot != 0 && threadLog.isActive()) {
            noteStream(slot - 1, ofThread(storage, stepCursor));
        }
        return 0;
    };
    noteThread(__builtin_thread_pointer());
    rank.programThreads.forEachCaptured(noteThread);
    if (threadLog.isActive()) {
        threadSlots.forEachStarting(noteStream);
    }
    return first;
}

} // namespace

void UnreadLog::keep() {
    const std::span<const std::byte> stream = dataLog.replayer.callStream();
    if (stream.empty()) {
        return;
    }
    const std::uint64_t end = dataLog.state.position.bytes[trace::kCallStream];
    const std::uint64_t first = firstUnreadRecord(dataLog.state.position);
    if (!m_bytes.empty()) {
        kernel(SYS_munmap, m_bytes.data(), m_bytes.size());
    }
    m_isKept = true;
    m_position = first;
    m_bytes = {};
    if (first == end) {
        return;
    }
    auto* const copy = static_cast<std::byte*>(mapAside(-1, end - first, PROT_READ | PROT_WRITE));
    if (copy == nullptr) {
        kernel(SYS_exit_group, 1); // The agent reports a lack of memory.
        return;
    }
    m_bytes = {copy, end - first};
    std::ranges::copy(stream.subspan(first, end - first), copy);
}

void UnreadLog::restore(const trace::DataControl& control) const {
    if (!m_isKept) {
        return;
    }
    const long file =
        reopenDescriptor(control.agent, control.streams[trace::kCallStream].descriptor, O_WRONLY | O_CLOEXEC);
    if (writeFully(file, m_bytes.data(), m_bytes.size(), m_position) != 0) {
        kernel(SYS_exit_group, 1); // The agent reports that the checkpoint does not run.
    }
    kernel(SYS_close, file);
    dataLog.replayer.forgetLogBefore(m_position);
    threadLog.forgetLogBefore(m_position);
}

} // namespace stopline::preload
