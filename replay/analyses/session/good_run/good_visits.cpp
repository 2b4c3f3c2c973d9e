#include "replay/analyses/session/good_run/good_visits.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <QThread>

namespace stopline::replay {

GoodVisits::GoodVisits(GoodChain::SessionFactory factory) : m_factory(std::move(factory)) {
    m_advance.setSingleShot(true);
    connect(&m_advance, &QTimer::timeout, this, qOverload<>(&GoodVisits::advance));
}

void GoodVisits::collect(const QString& recording, const VisitQuery& query, Progress progress,
                         Handler handler) {
    m_recording = recording;
    m_query = query;
    m_answers.clear();
    for (const RankId rank : query.ranks) {
        m_answers.push_back({rank});
    }
    m_progress = std::move(progress);
    m_handler = std::move(handler);
    m_advance.start();
}

void GoodVisits::close() {
    m_handler = {};
    for (const auto& [rank, replay] : m_replays) {
        replay.session->events.disconnect(this);
    }
    m_replays.clear();
}

void GoodVisits::open(RankId rank) {
    Replay& replay = m_replays[rank] = {m_factory()};
    connect(&replay.session->events, &SessionEvents::operationFinished, this,
            [this, &replay](bool ok, const QString& text) {
                if (replay.stage == Replay::Stage::Opening) {
                    replay.stage = Replay::Stage::Idle;
                    replay.error = ok ? QString() : text;
                }
                m_advance.start();
            });
    AloneOptions alone;
    alone.rank = rank.value();
    alone.ignoreSends = true; // timings and padding differ
    replay.session->job.setReplayOptions(alone, {});
    replay.session->job.openRecording(m_recording);
}

Result<bool> GoodVisits::advance(RankVisits& answer, Replay& replay) {
    if (!replay.error.isEmpty()) {
        return Error{ErrorCode::Unavailable, replay.error};
    }
    if (replay.stage == Replay::Stage::Opening || replay.session->searches.searching()) {
        return false;
    }
    if (replay.stage == Replay::Stage::Idle) {
        VisitQuery own{m_query.expression, m_query.file, m_query.line, {answer.rank}};
        own.sections[answer.rank] = m_query.sections.at(answer.rank);
        replay.stage = Replay::Stage::Searching;
        const Status begun = replay.session->pastValues.start(own);
        m_advance.start();
        return begun ? Result<bool>(false) : begun.error();
    }
    replay.stage = Replay::Stage::Idle;
    if (const Status& result = replay.session->searches.searchResult(); !result) {
        return result.error();
    }
    answer = replay.session->pastValues.values().ranks.front();
    return answer.summary ? Result<bool>(true) : Error{ErrorCode::Unavailable, answer.error};
}

void GoodVisits::advance() {
    constexpr int kMostReplays = 8;
    if (!m_handler) {
        return;
    }
    qsizetype answered = 0;
    int busy = 0;
    for (RankVisits& answer : m_answers) {
        const auto replay = m_replays.find(answer.rank);
        if (answer.summary || replay == m_replays.end()) {
            answered += answer.summary ? 1 : 0;
            continue;
        }
        const Result<bool> done = advance(answer, replay->second);
        if (!done) {
            std::exchange(m_handler, {})(done.error());
            return;
        }
        done.value() ? void(++answered) : void(++busy);
    }
    if (answered == std::ssize(m_answers)) {
        std::exchange(m_handler, {})(std::exchange(m_answers, {}));
        return;
    }
    m_progress(answered);
    for (const RankVisits& answer : m_answers) {
        if (answer.summary || m_replays.contains(answer.rank) ||
            busy >= std::clamp(QThread::idealThreadCount(), 2, kMostReplays)) {
            continue;
        }
        if (std::ssize(m_replays) == kMostReplays) {
            const auto idle = std::ranges::find(m_replays, Replay::Stage::Idle,
                                                [](const auto& one) { return one.second.stage; });
            STOPLINE_ASSERT(idle != m_replays.end(), "not all replays are busy");
            idle->second.session->events.disconnect(this);
            m_replays.erase(idle);
        }
        open(answer.rank);
        ++busy;
    }
}

} // namespace stopline::replay
