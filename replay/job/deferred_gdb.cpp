#include "replay/job/deferred_gdb.h"

#include <QPointer>

#include <utility>

namespace stopline::replay {

DeferredGdb::DeferredGdb(mi::GdbSession& gdb, agent::AgentLink& link, const QVector<mi::Library>& libraries,
                         std::function<void()> join)
    : m_gdb(gdb), m_link(link), m_join(std::move(join)) {
    gdb.defer(libraries, [self = QPointer(this)] {
        if (self) {
            self->want();
        }
    });
}

void DeferredGdb::want() {
    if (!std::exchange(m_wanted, true)) {
        m_link.requestRewind({{"do", "gdb"}});
        m_join();
    }
}

void DeferredGdb::await(std::function<void()> then) {
    m_waiting.push_back(std::move(then));
    want();
}

void DeferredGdb::finish() {
    m_gdb.endDeferral();
    for (const auto& then : std::exchange(m_waiting, {})) {
        then();
    }
}

} // namespace stopline::replay
