#include "tracelib/preload/features/files/disk_room.h"

#include "tracelib/files/disk_flag.h"
#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/files/view.h"

#include <algorithm>

namespace stopline::preload::files {

namespace {

bool isLackOfRoom(int error) {
    return error == ENOSPC || error == EDQUOT;
}

/// Asks for Stopline's space on one file system, for as long as it exists.
class RoomRequest {
  public:
    explicit RoomRequest(dev_t device) : m_device(device), m_flag(DiskFlag::Meaning::NeedsRoom, device) {}

    /// After a call has failed for lack of room. False if repeating it is of no use.
    bool awaitRoom() {
        // The agents look for the flag at least once a second.
        constexpr std::int64_t kPatienceNs = 5'000'000'000;
        static constinit std::atomic<bool> waitedInVain = false;
        if (!m_deadline) {
            discardJournalCopies();
            const bool waits = !waitedInVain && DiskFlag(DiskFlag::Meaning::HoldsLog, m_device).isRaised();
            m_deadline = waits ? kernelTime() + kPatienceNs : 0;
            return true;
        }
        if (kernelTime() >= *m_deadline) {
            if (*m_deadline != 0 && !waitedInVain.exchange(true)) {
                trace::reportTimeout("disk space");
            }
            return false;
        }
        m_flag.raise();
        const timespec pause{0, 10'000'000};
        kernel(SYS_nanosleep, &pause, 0);
        return true;
    }

  private:
    /// A replay still needs them.
    void discardJournalCopies() const {
        const View* view = View::current();
        if (sys::Status store; view != nullptr && !view->redirects() &&
                               sys::status(view->store().settings().root.c_str(), store) &&
                               store.st_dev == m_device) {
            Journal(view->store()).discardContents();
        }
    }

    dev_t m_device;
    DiskFlag m_flag;
    std::optional<std::int64_t> m_deadline;
};

} // namespace

long completeWithRoom(int fd, long result, std::size_t length, Call<std::size_t> call) {
    constexpr long kLargestTransfer = 0x7ffff000; // of one system call
    sys::Status file;
    if ((result < 0 && !isLackOfRoom(errno)) || result >= kLargestTransfer ||
        kernel(SYS_fstat, fd, &file) != 0 || !S_ISREG(file.st_mode) ||
        (result >= 0 && !sys::fitsSizeLimit(static_cast<std::uint64_t>(file.st_size) + 1))) {
        return result; // a write at the size limit would raise SIGXFSZ
    }
    const KeepErrno keep;
    RoomRequest request(file.st_dev);
    for (long done = std::max(result, 0L);;) {
        const long more = call(static_cast<std::size_t>(done));
        if (more < 0 && !(isLackOfRoom(errno) && request.awaitRoom())) {
            return done != 0 ? done : -1;
        }
        done += std::max(more, 0L);
        if (more == 0 || (more > 0 && static_cast<std::size_t>(done) >= length)) {
            return done;
        }
    }
}

} // namespace stopline::preload::files
