#include "replay/debugger/session/record/order_log_builder.h"

#include "replay/model/timeline/background.h"
#include "replay/model/timeline/timeline.h"

#include <cstdint>
#include <utility>

namespace stopline::replay {

namespace {

constexpr int kProgressTickMs = 100;
constexpr qint64 kProgressDelayMs = 200; ///< shorter builds show no progress, which would only flicker
constexpr std::uint64_t kRaceEventsPerTurn = 50'000;

} // namespace

OrderLogBuilder::OrderLogBuilder(Recording& recording, ReplayBy how, std::vector<std::uint64_t> enough,
                                 Done done)
    : m_source(recording), m_how(how), m_enough(std::move(enough)), m_done(std::move(done)) {
    m_since.start();
    connect(&m_tick, &QTimer::timeout, this, [this] {
        if (!progress().isEmpty()) {
            emit progressed();
        }
    });
    m_tick.start(kProgressTickMs);
    if (m_how == ReplayBy::Source) {
        make();
    } else {
        lookForRaces();
    }
}

OrderLogBuilder::~OrderLogBuilder() {
    m_progress.cancelled = true;
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

QString OrderLogBuilder::progress() const {
    if (m_since.elapsed() < kProgressDelayMs) {
        return {};
    }
    const Timeline& timeline = m_source.timeline();
    if (const int rank = m_progress.rank; rank >= 0) {
        return QStringLiteral("what rank %1 of %2 has to follow").arg(rank).arg(timeline.rankCount());
    }
    if (m_how == ReplayBy::Source) {
        return QStringLiteral("preparing");
    }
    if (m_racesKnown) {
        return QStringLiteral("marking the messages that raced");
    }
    quint64 all = 0;
    quint64 done = 0;
    for (int i = 0; i < timeline.rankCount(); ++i) {
        all += timeline.lastEvent(RankId(i)).value();
        done += m_source.races().analysed(RankId(i)).value();
    }
    return QStringLiteral("looking for races, %1 %").arg(all == 0 ? 100 : done * 100 / all);
}

void OrderLogBuilder::lookForRaces() {
    if (m_source.findRaces(kRaceEventsPerTurn)) {
        m_racesKnown = true;
        make();
        return;
    }
    QTimer::singleShot(0, this, [this] { lookForRaces(); });
}

void OrderLogBuilder::make() {
    const Timeline& timeline = m_source.timeline();
    if (m_how == ReplayBy::TagBounded && timeline.rankCount() > 0) {
        (void)timeline.axisTime(RankId(0),
                                EventIndex(1)); // brings its times up to date; then it is only read
    }
    m_thread = inBackground([this] {
        const std::shared_ptr<const ReplayLogs> made = m_source.makeReplayLogs(m_how, m_progress, m_enough);
        if (made != nullptr) {
            QMetaObject::invokeMethod(
                this,
                [this, made] {
                    const Done done = std::move(m_done);
                    done(made);
                },
                Qt::QueuedConnection);
        }
    });
}

} // namespace stopline::replay
