#include "replay/debugger/job/frames/inlined_program.h"

#include "gdbmi/gdb/gdb_requests.h"

namespace stopline::replay {

void moveToInlinedProgram(mi::GdbSession& gdb, const mi::Breakpoint& onMain,
                          const std::function<void(int)>& then) {
    const int old = onMain.number;
    const auto inserted = [&gdb, old, then](const Result<mi::Breakpoint>& inner) {
        const bool isSet = inner && !inner.value().pending;
        if (inner) {
            gdb.deleteBreakpoint(isSet ? old : inner.value().number, [](const Status&) {});
        }
        then(isSet ? inner.value().number : old);
    };
    mi::callHelper(gdb, {}, "steps.inlined_program", {qint64(onMain.address)},
                   [&gdb, old, then, inserted](const Result<QJsonValue>& location) {
                       location&& location.value().isString()
                           ? gdb.insertBreakpoint(location.value().toString(), {}, true, inserted)
                           : then(old);
                   });
}

} // namespace stopline::replay
