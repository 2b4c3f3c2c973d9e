#include "tracelib/preload/logs/data/send_judge.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/base/unset_fill.h"

#include <cstdlib>
#include <ctime>
#include <dlfcn.h>
#include <fcntl.h>
#include <iterator>

namespace stopline::preload {

constinit SendJudge sendJudge{};

static bool allocatesWithGlibc() {
    const LibraryScope scope;
    Dl_info allocator{};
    Dl_info libc{};
    return dladdr(ownSymbol(RTLD_NEXT, "malloc"), &allocator) != 0 &&
           dladdr(ownSymbol(RTLD_NEXT, "gnu_get_libc_version"), &libc) != 0 &&
           allocator.dli_fbase == libc.dli_fbase;
}

void SendJudge::start() {
    constexpr std::uint8_t kFill = 0xa5;
    if (char* text = std::getenv(trace::kSecondReplayVariable)) {
        for (long* number : {&m_debugger, &m_sends, &m_start}) {
            *number = std::strtol(text, &text, 10);
        }
    }
    m_beginNs = kernelTime();
    if (isSecondReplay()) {
        unsetFill.start(kFill, allocatesWithGlibc());
    }
}

void SendJudge::report(const trace::SecondSend& send) {
    constexpr std::uint32_t kMostUnreported = 256; // the first replay must learn how far this one has come
    if (send.hash == send.recordedHash && ++m_unreported < kMostUnreported) {
        return;
    }
    m_unreported = 0;
    const long file = reopenDescriptor(m_debugger, m_sends, O_WRONLY | O_CLOEXEC);
    if (writeFully(file, &send, sizeof send, m_position) != 0) {
        kernel(SYS_exit_group, 1); // a missing entry would pass for the recorded data
    }
    m_position += sizeof send;
    kernel(SYS_close, file);
}

SendJudge::Verdict SendJudge::judge(const trace::SecondSend& send, Word site) {
    Word& varyingSite = m_varyingSites[static_cast<std::size_t>(site) % std::size(m_varyingSites)];
    if (varyingSite == site) {
        return Verdict::Varies;
    }
    const long file = m_debugger != 0 ? reopenDescriptor(m_debugger, m_sends, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) {
        return Verdict::Unknown;
    }
    const long pipe = reopenDescriptor(m_debugger, m_start, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    kernel(SYS_write, pipe, "s", 1);
    kernel(SYS_close, pipe);
    const Verdict verdict = lookUp(send, file);
    kernel(SYS_close, file);
    varyingSite = verdict == Verdict::Varies ? site : varyingSite;
    return verdict;
}

SendJudge::Verdict SendJudge::lookUp(const trace::SecondSend& send, long file) {
    // Its other unset bytes may have sent the second replay into an endless loop.
    constexpr std::int64_t kLeastPatienceNs = 60'000'000'000;
    const std::int64_t deadline = kernelTime() + kLeastPatienceNs + 10 * (kernelTime() - m_beginNs);
    for (std::uint64_t position = m_position; kernelTime() < deadline;) {
        trace::SecondSend second;
        if (kernel(SYS_pread64, file, &second, sizeof second, position) != sizeof second) {
            const timespec pause{0, 2'000'000};
            kernel(SYS_nanosleep, &pause, 0);
            continue;
        }
        position += sizeof second;
        if (second.calls < send.calls) {
            m_position = position;
        } else if (second.calls > send.calls) {
            return second.calls == trace::SecondSend::kEnd ? Verdict::Unknown : Verdict::Varies;
        } else if (second.recordedHash == send.recordedHash) {
            return second.hash == send.hash ? Verdict::Departs : Verdict::Varies;
        }
    }
    return Verdict::Unknown;
}

} // namespace stopline::preload
