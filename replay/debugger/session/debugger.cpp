#include "replay/debugger/session/debugger.h"

namespace stopline::replay {

Debugger::Debugger() = default;

Debugger::~Debugger() {
    shutDown();
}

void Debugger::shutDown() {
    emit queries.closing();
    control.savingApi.cancelSave();
    core.rewind.reset();
    jobs.shutDown();
}

} // namespace stopline::replay
