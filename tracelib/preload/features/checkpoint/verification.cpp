#include "tracelib/preload/features/checkpoint/verification.h"

#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/features/checkpoint/checkpointer.h"
#include "tracelib/preload/features/threads/open_call.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <csignal>
#include <sched.h>

namespace stopline::preload {

bool Verification::hasRoom(const trace::DataControl& control) {
    // Several exit handlers ask. A replay ends at the first one.
    return control.interval != 0 &&
           control.ends[trace::kAtExit].state.load() == trace::CheckpointSlot::State::Free &&
           Checkpointer::privateBytes() <= control.spareBytes.load();
}

void Verification::startAlone(const trace::VerifyOrder& order) {
    unsetFill.start(order.fill, order.fillsHeap);
}

trace::TransferTables Verification::tables() const {
    trace::TransferTables found{};
    dataLog.logger.pending().describe(found);
    found.bases = std::uint64_t(toWord(dataLog.state.basePool()));
    found.attached = std::uint64_t(toWord(&m_attached));
    return found;
}

void Verification::beforeRareCall(trace::DataControl& control, const LoggedCall& call) {
    const Action action = call.spec->action;
    if (action == Action::AttachBuffer) {
        m_attached = {std::uint64_t(call.words[0]), std::uint64_t(call.words[1]), UINT64_MAX};
    } else if (action == Action::Init) {
        unsetFill.enterInit();
        OpenCall::noteInit();
    } else if (control.digest.wanted != 0) {
        control.digest.tables = tables();
        control.digest.waits.store(1);
        while (control.digest.waits.load() != 0 && kernel(SYS_kill, control.agent, SIGCHLD) == 0) {
            futexWait(control.digest.waits, 1, 1'000'000'000);
        }
    }
}

void Verification::enterPast(trace::VerifyControl& control, const trace::CheckpointInfo& info, bool runs) {
    if (info.replayed == 0) {
        m_origin = info.position.calls + (info.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
    }
    control.origin = m_origin;
    control.untouched = info.replayed == 0 && !runs ? 1 : 0;
    if (control.order.verifier == 0 && control.order.fill == 0) {
        return;
    }
    if (SerialTeam::isEnabled()) { // its races need no search
        rank.header->alsoNoted |= trace::kSerialThreads;
    }
    control.tables = tables();
    unsetFill.start(control.order.fill, control.order.fillsHeap);
    if (const sched_param none{}; control.order.background) {
        kernel(SYS_sched_setscheduler, 0, SCHED_IDLE, &none);
    }
}

} // namespace stopline::preload
