#include "app/serve/run_watchers.h"

#include "app/script/selected_frame.h"
#include "app/verbs/state/source_library.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

void RunWatchers::add(ClientConnection& client) {
    m_clients[&client] = false;
    connect(&client, &QObject::destroyed, this, [this, gone = &client] {
        m_clients.erase(gone);
        if (m_clients.empty()) {
            m_reporter.reset();
        }
    });
    if (m_reporter) {
        return;
    }
    m_reporter = std::make_unique<JobReporter>(m_dispatcher.session());
    m_reporter->setHeld([this] { return m_dispatcher.tracker().acting(); });
    connect(m_reporter.get(), &JobReporter::text, this, [this](const QString& text) {
        send({RunEvent::Kind::Text, text});
    });
    connect(m_reporter.get(), &JobReporter::shownRankStopped, this, &RunWatchers::showSourceLine);
    connect(m_reporter.get(), &JobReporter::stopsReported, this, m_stopped);
}

void RunWatchers::send(const RunEvent& event) {
    constexpr qint64 kMostUnsentBytes = 4 << 20;
    for (auto& [client, lagged] : m_clients) {
        const bool lags = client->unsentBytes() > kMostUnsentBytes;
        if (!lags || event.isLast()) {
            client->send(event);
        } else if (!lagged) {
            client->send(
                {RunEvent::Kind::Note,
                 u"note: The terminal is too slow, so lines are left out. `output` prints the job's output."_s});
        }
        lagged = lags;
    }
}

void RunWatchers::showSourceLine() {
    auto& sources = m_dispatcher.state<SourceLibrary>();
    for (const SourceLibrary::Line& line : sources.excerpt(selectedLocation(m_dispatcher.session()), 0)) {
        send({RunEvent::Kind::Text, line.numbered()});
    }
}

} // namespace stopline::app
