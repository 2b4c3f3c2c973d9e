#include "tracelib/preload/rank/process/fork_room.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/kernel.h"

#include <csignal>

namespace stopline::preload {

trace::DataLimit askForRoom(trace::DataControl& control, const ForkNeeds& needs) {
    constexpr std::uint64_t kNegligibleBytes = std::uint64_t{4} << 20;
    constexpr TimeNs kPatience = 2'000'000'000;
    trace::RoomControl& room = control.room;
    if (room.commitIsLimited == 0 && needs.copiedBytes <= kNegligibleBytes) {
        return trace::DataLimit::None;
    }
    room.forks = needs.forks;
    room.copiedBytes = needs.copiedBytes;
    room.reservedBytes = needs.reservedBytes;
    const std::uint32_t question = ++room.asked;
    kernel(SYS_kill, control.agent, SIGCHLD);
    for (const TimeNs deadline = kernelTime() + kPatience;;) {
        const std::uint32_t answered = room.answered.load();
        const TimeNs left = deadline - kernelTime();
        if (answered == question) {
            return room.refusal;
        }
        if (left <= 0) {
            trace::reportTimeout("the room for a checkpoint");
            return trace::DataLimit::Fork;
        }
        futexWait(room.answered, answered, left);
    }
}

} // namespace stopline::preload
