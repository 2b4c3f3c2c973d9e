#include "tracelib/files/room_request.h"

#include "tracelib/files/journal.h"
#include "tracelib/files/write_log.h"
#include "tracelib/format/control/timeout_report.h"

#include <atomic>

namespace stopline::files {

namespace {

std::int64_t steadyTimeNs() {
    timespec now{};
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    return sys::nanoseconds(now);
}

} // namespace

RoomRequest::RoomRequest(dev_t device, const Store* journal)
    : m_device(device), m_journal(journal != nullptr && journal->liesOn(device) ? journal : nullptr),
      m_flag(DiskFlag::Meaning::NeedsRoom, device) {}

bool RoomRequest::awaitRoom() {
    switch (m_step) {
    case Step::DiscardCopies:
        m_step = Step::AwaitLogs;
        if (m_journal != nullptr) {
            Journal(*m_journal).discardContents();
        }
        return true;
    case Step::AwaitLogs:
        if (!awaitLogs()) {
            m_step = Step::Exhausted;
            discardJournal();
        }
        return true;
    case Step::Exhausted:
        break;
    }
    return false;
}

bool RoomRequest::awaitLogs() {
    // The agents look for the flag at least once a second.
    constexpr std::int64_t kPatienceNs = 5'000'000'000;
    static constinit std::atomic<bool> hasWaitedInVain = false;
    if (!m_deadlineNs) {
        if (hasWaitedInVain || !DiskFlag(DiskFlag::Meaning::HoldsLog, m_device).isRaised()) {
            return false;
        }
        m_deadlineNs = steadyTimeNs() + kPatienceNs;
    }
    if (steadyTimeNs() >= *m_deadlineNs) {
        if (!hasWaitedInVain.exchange(true)) {
            trace::reportTimeout("disk space");
        }
        return false;
    }
    m_flag.raise();
    const timespec pause{0, 10'000'000};
    syscall(SYS_nanosleep, &pause, nullptr);
    return true;
}

/// A job that has filled the disk by itself keeps its journal, unless that takes enough to make a difference.
/// With an incomplete journal, a re-execution replaces no file.
void RoomRequest::discardJournal() const {
    constexpr off_t kNegligibleLogBytes = 256 << 10;
    if (m_journal == nullptr) {
        return;
    }
    const StorePath logs = m_journal->at(kWriteLogs);
    sys::forEachName(logs.c_str(), [&](const char* name) {
        const StorePath log = StorePath(logs).descend(name);
        if (sys::Status status; sys::status(log.c_str(), status) && status.st_size > kNegligibleLogBytes) {
            m_journal->clearFlag(kJournalComplete);
            syscall(SYS_truncate, log.c_str(), 0L);
        }
    });
    const StorePath trial = m_journal->temporary();
    if (sys::makeSymlink("trial", trial.c_str())) {
        sys::erase(trial.c_str());
    } else if (isLackOfRoom(errno)) { // The job lacks inodes, and each entry of the journal can take one.
        m_journal->clearFlag(kJournalComplete);
        for (const std::string_view table : {kInputs, kOriginals, kProblems}) {
            sys::eraseTree(m_journal->at(table));
        }
    }
}

} // namespace stopline::files
