#include "replay/debugger/session/stops/run_to_line.h"

#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"

#include <QPointer>
#include <QTimer>

#include <utility>

namespace stopline::replay {

RunToLine::RunToLine(Core& core) : m_notices(core.notices), m_job(core.job) {}

void RunToLine::begin(const QString& location) {
    *m_job = {location, {}, {}};
}

void RunToLine::prepare(RankProcess* rank, const QString& location, int wanted,
                        const std::function<void(const Refusal&)>& answer) {
    insertRunToBreakpoint(
        *rank, location, [=, this, guarded = QPointer<RankProcess>(rank)](Result<mi::Breakpoint> bp) {
            const QString place = location.section(u'/', -1);
            const auto reject = [&answer, &place](const QString& why) {
                const QString text =
                    QStringLiteral("Run to %1: %2 (%3)").arg(place, why, QStringLiteral("%1"));
                answer({text, text});
            };
            if (!bp || !guarded) {
                reject(bp ? QStringLiteral("the process has ended") : bp.error().text);
                return;
            }
            if (bp.value().pending) { // nothing would ever stop there
                guarded->gdb()->deleteBreakpoint(bp.value().number, [](const Status&) {});
                reject(QStringLiteral("there is no code"));
                return;
            }
            m_job->numbers[guarded->rank().value()] = bp.value().number;
            if (bp.value().line > 0 && bp.value().line != wanted && !std::exchange(m_job->moved, true)) {
                m_notices.say(
                    Severity::Warning,
                    QStringLiteral("Run to %1: there is no code; the next line that has some is %2.")
                        .arg(place)
                        .arg(bp.value().line));
            }
            answer({});
        });
}

void RunToLine::resume(RankProcess* rank) {
    rank->runTo(m_job->numbers[rank->rank().value()]);
}

void RunToLine::takeOver(RankProcess* live) {
    m_job->moved = true; // the past process has reported that
    prepare(live, m_job->location, 0, [this, guarded = QPointer<RankProcess>(live)](const Refusal&) {
        if (guarded) {
            resume(guarded);
        }
    });
}

void RunToLine::leave(RankProcess* rank) {
    const auto it = m_job->numbers.find(rank->rank().value());
    if (it == m_job->numbers.end()) {
        return;
    }
    if (rank->ended()) {
        m_job->ended << rank->rank();
    } else if (!rank->lastStop().breakpoints.contains(it->second)) {
        rank->gdb()->deleteBreakpoint(it->second,
                                      [](const Status&) {}); // else it would stop there at some later time
    }
    m_job->numbers.erase(it);
    if (m_job->numbers.empty()) {
        reportEnded();
    } else if (rank->ended()) { // most end together, and are told of together
        QTimer::singleShot(2000, this, [this] { reportEnded(); });
    }
}

void RunToLine::reportEnded() {
    const QVector<RankId> gone = std::exchange(m_job->ended, {});
    if (!gone.isEmpty()) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Run to %1: %2 ended before %3 came there.")
                          .arg(m_job->location.section(u'/', -1), rankListText(gone),
                               gone.size() == 1 ? QStringLiteral("it") : QStringLiteral("they")));
    }
}

} // namespace stopline::replay
