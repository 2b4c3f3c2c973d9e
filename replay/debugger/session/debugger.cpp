#include "replay/debugger/session/debugger.h"

#include "replay/debugger/session/steps/time_steps.h"

namespace stopline::replay {

Debugger::Debugger() {
    jobs.checkpoints.setTrust(trust);
}

Debugger::~Debugger() {
    shutDown();
}

TimeSteps& Debugger::timeSteps() {
    if (!m_timeSteps) {
        m_timeSteps = std::make_unique<TimeSteps>(StepSearch::Access(api));
    }
    return *m_timeSteps;
}

void Debugger::shutDown() {
    emit queries.closing();
    control.savingApi.cancelSave();
    control.operation.abandonSteps();
    core.rewind.reset();
    jobs.shutDown();
}

} // namespace stopline::replay
