#include "tracelib/preload/features/trace/frame.h"

#include "tracelib/format/poll_time.h"

#include <bit>
#include <cerrno>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {

void registerThread() {
    const int savedErrno = errno;
    thread.tid = static_cast<std::int32_t>(syscall(SYS_gettid));
    errno = savedErrno;
    const RankLock lock;
    thread.ordinal = static_cast<std::uint16_t>(rank.threads < 0xffff ? rank.threads++ : 0xffff);
    if (thread.ordinal != 0) {
        ordering.forced.foundThread();
    }
}

trace::ErrorClass errorClass(int code) {
    const Asking asking;
    int result = code;
    if (mpi.real.Error_class(code, &result) != MPI_SUCCESS) {
        return trace::ErrorClass::Unlisted;
    }
    switch (result) {
    case MPI_SUCCESS:
        return trace::ErrorClass::Success;
#define STOPLINE_ERROR(name, mpiName)                                                                        \
    case MPI_ERR_##mpiName:                                                                                  \
        return trace::ErrorClass::name;
#include "tracelib/format/errors.def"
#undef STOPLINE_ERROR
    default:
        return trace::ErrorClass::Unlisted;
    }
}

void addFreedNow(DetailsView& d) {
    mpi.freed.poll();
    const std::span<const Completion> complete = mpi.freed.takeComplete(rank.requests);
    d.completions = complete.data();
    d.completionCount = static_cast<std::uint32_t>(complete.size());
}

void Frame::notePauseOfPoll() {
    const RankLock lock;
    if (const TimeNs pause = takeEntryTime() - ownPoll().left; pause >= trace::kShortestWorkNs && pollIsOpen()) {
        ownPoll().work += pause;
    }
}

std::uint64_t Frame::closePoll(DetailsView details, TimeNs execution) {
    const unsigned slot = details.thread % kPollSlots;
    const std::uint64_t failures = rank.polls[slot].failures;
    if (const OpenPoll& poll = rank.polls[slot]; poll.work != 0) {
        details.mode = trace::pollMode(execution - poll.began, poll.work);
    }
    rank.openPolls.store(openPolls() & ~(std::uint64_t{1} << slot), std::memory_order_relaxed);
    if (ordering.forced.concernsPoll()) {
        ordering.forced.poll.on = false;
    }
    const std::uint64_t number = rank.recorder.append(details, execution, failures);
    tell(details, number);
    // The words of a poll are released, so that no reader sees them ahead of the count of events.
    rank.header->pollOpen.store(openPolls() != 0 ? 1 : 0, std::memory_order_release);
    rank.header->pollFailures.store(0, std::memory_order_release);
    return number;
}

std::uint64_t Frame::abandonPoll(unsigned slot) {
    // Described as the poll that was begun, not by the last one that failed: how often is a matter of chance.
    DetailsView d;
    d.kind = EventKind::End;
    d.function = rank.polls[slot].function;
    d.thread = rank.polls[slot].thread;
    d.site = rank.polls[slot].site;
    d.flag = false;
    return closePoll(d, rank.polls[slot].left);
}

void Frame::endOpenPollNow() {
    std::uint64_t number = 0;
    {
        const RankLock lock;
        if (openPolls() == 0) {
            return;
        }
        while (openPolls() != 0) {
            number = abandonPoll(static_cast<unsigned>(std::countr_zero(openPolls())));
        }
    }
    if (ordering.forced.concerns(number)) [[unlikely]] {
        ordering.forced.await(number);
    }
    holdIfWanted(number);
}

} // namespace stopline::preload
