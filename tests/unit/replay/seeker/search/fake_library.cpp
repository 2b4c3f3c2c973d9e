#include "tests/unit/replay/seeker/search/fake_rank.h"

#include "gdbmi/base/process/shared_block.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <string>
#include <sys/prctl.h>

namespace stopline::seek {

namespace {

trace::PastControl* past;

template <typename Block>
Block* mapBlock(int file) {
    return static_cast<Block*>(::mmap(nullptr, sizeof(Block), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
}

void awaitNonZero(std::atomic<std::uint32_t>& word) {
    while (word.load() == 0) {
        ::syscall(SYS_futex, &word, FUTEX_WAIT, 0, nullptr, nullptr, 0);
    }
}

void trapIf(bool due, trace::ProbeTrap why) {
    if (due) {
        past->replay.probe.trap = why;
        asm volatile("int3" ::: "memory");
    }
}

} // namespace

void becomeCheckpoint(const char* descriptor, FakeValues* values) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    std::signal(SIGCHLD, SIG_IGN);
    trace::DataControl& control = *mapBlock<trace::DataControl>(std::stoi(descriptor));
    trace::CheckpointSlot& slot = control.slots[0];
    control.jobKey = reinterpret_cast<std::uintptr_t>(values);
    slot.info.kind = trace::CheckpointKind::AtEvent;
    slot.pid = ::getpid();
    slot.state = trace::CheckpointSlot::State::Ready;
    while (true) {
        awaitNonZero(slot.request);
        const std::string path = "/proc/" + std::to_string(::getppid()) + "/fd/" +
                                 std::to_string(slot.request & ~trace::CheckpointSlot::kFromSeeker);
        const int file = ::open(path.c_str(), O_RDWR);
        past = mapBlock<trace::PastControl>(file);
        ::close(file);
        const pid_t probe = ::fork();
        if (probe == 0) {
            break;
        }
        past->header.pid = probe;
        ::munmap(past, sizeof *past);
        process::storeAndWake(slot.request, 0);
    }
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::setpgid(0, 0);
    trace::ProbeControl& probe = past->replay.probe;
    probe.copyFunctions[0] = probe.copyFunctions[1] = reinterpret_cast<std::uintptr_t>(&std::memcpy);
    probe.waiting = 1;
    awaitNonZero(probe.attached);
    trapIf(true, trace::ProbeTrap::Ready);
    trapIf(probe.afterCalls == 0, trace::ProbeTrap::AfterCall);
}

void loggedCall() {
    trace::ReplayControl& replay = past->replay;
    trapIf(replay.probe.beforeCall == replay.calls + 1, trace::ProbeTrap::BeforeCall);
    past->header.eventCount = 2 * ++replay.calls;
    trapIf(replay.probe.afterCalls == replay.calls, trace::ProbeTrap::AfterCall);
}

} // namespace stopline::seek
