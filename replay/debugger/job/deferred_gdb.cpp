#include "replay/debugger/job/deferred_gdb.h"

#include "gdbmi/gdb/gdb_commands.h"

#include <QPointer>

#include <utility>

namespace stopline::replay {

DeferredGdb::DeferredGdb(mi::GdbSession& gdb, const QVector<mi::Library>& libraries,
                         std::function<void()> join)
    : QObject(&gdb), m_gdb(gdb), m_join(std::move(join)) {
    expect(libraries);
}

void DeferredGdb::expect(const QVector<mi::Library>& libraries) {
    m_gdb.defer(libraries, [self = QPointer(this)] {
        if (self) {
            self->want();
        }
    });
}

bool DeferredGdb::runOn() {
    if (m_stopAddress == 0 || std::exchange(m_ranOn, true)) {
        return false;
    }
    const auto inserted = [&gdb = m_gdb](const Result<mi::Breakpoint>& breakpoint) {
        breakpoint ? gdb.post({.text = "-exec-continue", .kind = mi::Command::Kind::Resume})
                   : emit gdb.resumeFailed(breakpoint.error().text);
    };
    m_gdb.postAs(mi::Deferred::Joining, [&] {
        m_gdb.insertBreakpoint(QStringLiteral("*0x%1").arg(m_stopAddress, 0, 16), {}, true, inserted);
    });
    return true;
}

void DeferredGdb::want() {
    if (!std::exchange(m_wanted, true)) {
        m_join();
    }
}

void DeferredGdb::await(std::function<void()> then) {
    m_waiting.push_back(std::move(then));
    want();
}

void DeferredGdb::finish() {
    setParent(nullptr);
    m_gdb.endDeferral();
    for (const auto& then : std::exchange(m_waiting, {})) {
        then();
    }
}

} // namespace stopline::replay
