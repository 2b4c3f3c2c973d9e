#include "app/prompt/job_reporter.h"

#include "app/script/text.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/session/inspect/rank_values.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kGatherMs = 200;

bool isAtRest(const RankView& view) {
    return view.phase == RankPhase::Stopped || view.phase == RankPhase::Exited ||
           view.phase == RankPhase::Failed || view.phase == RankPhase::Lost;
}

/// The prompt shows the rank with the most interesting stop.
int interest(const RankView& view) {
    if (view.phase != RankPhase::Stopped) {
        return 0;
    }
    if (stoppedByFailure(view)) {
        return 3;
    }
    if (view.why == StopWhy::Breakpoint || view.why == StopWhy::Watchpoint) {
        return 2;
    }
    return 1;
}

} // namespace

JobReporter::JobReporter(Access session) : m_session(session), m_output(session) {
    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, [this] { m_held&& m_held() ? flushSoon() : flush(); });
    connect(&m_output, &OutputLines::ready, this, [this](int, const QString& lines) { emit text(lines); });
    connect(session.events(), &SessionEvents::rankChanged, this, &JobReporter::onRankChanged);
    connect(session.events(), &SessionEvents::stopped, this, [this] { m_due.start(0); });
    FindingApi& findings = session.findings();
    findings.setWatching(true);
    connect(session.events(), &SessionEvents::findingsChanged, this,
            [this, &findings, last = QString()]() mutable {
                QString now;
                if (m_session.memory().offer() != nullptr) {
                    now = kMemoryOffer.toString();
                } else if (findings.deadlock() != nullptr) {
                    now = findings.deadlock()->text;
                }
                if (std::exchange(last, now) != now && !now.isEmpty()) {
                    emit text(now);
                }
            });
}

void JobReporter::flushSoon() {
    if (!m_due.isActive()) {
        m_due.start(kGatherMs);
    }
}

void JobReporter::onRankChanged(RankId rank) {
    if (isAtRest(m_session.ranks().rank(rank))) {
        flushSoon();
    } else {
        m_reported.erase(rank);
    }
}

void JobReporter::flush() {
    m_due.stop();
    m_output.flush();
    if (!m_session.control().operation().isEmpty()) {
        return;
    }
    QVector<RankAnswer> news;
    bool shown = false;
    for (int number = 0; number < m_session.ranks().rankCount(); ++number) {
        RankView view = m_session.ranks().rank(RankId(number));
        view.silent = false; // a slow gdb is no new stop
        QString state = fullStateText(view);
        if (view.phase == RankPhase::Stopped && view.location.known()) {
            state += u"  %1 %2"_s.arg(lineText(view.location), replay::functionLabel(view.location.function));
        }
        if (view.build != 0) {
            state += u"  (debug build)"_s;
        }
        if (!view.difference.isEmpty()) {
            state += u"  (may differ from the live run)"_s;
        }
        if (!isAtRest(view) || std::exchange(m_reported[view.rank], state) == state) {
            continue;
        }
        news.append({view.rank, state});
        if (m_session.ranks().focus().contains(view.rank) &&
            interest(view) > interest(m_session.ranks().rank(m_session.ranks().shownRank()))) {
            m_session.ranks().setShownRank(view.rank);
        }
        shown = shown || (view.rank == m_session.ranks().shownRank() && view.phase == RankPhase::Stopped);
    }
    if (!news.isEmpty()) {
        emit text(answerLines(groupAnswers(news)).join(u'\n'));
    }
    if (shown) {
        emit shownRankStopped();
    }
    if (!news.isEmpty()) {
        emit stopsReported();
    }
}

} // namespace stopline::app
