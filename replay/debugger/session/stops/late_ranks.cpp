#include "replay/debugger/session/stops/late_ranks.h"

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/notice_api.h"
#include "replay/debugger/session/api/session_events.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

LateRanks::LateRanks(NoticeApi& notices, SessionEvents& events) : m_notices(notices), m_events(events) {
    constexpr std::chrono::milliseconds kGathering{300};
    m_gathering.setSingleShot(true);
    m_gathering.setInterval(kGathering);
    m_gathering.callOnTimeout([this] { announce(); });
}

void LateRanks::add(const QObject* process, RankId rank, Part part) {
    m_late[process] = {.rank = rank, .part = part};
    announceSoon();
}

void LateRanks::remove(const QObject* process) {
    if (m_late.erase(process) == 0) {
        return;
    }
    if (m_late.empty()) {
        announce();
    } else {
        announceSoon();
    }
}

void LateRanks::announceSoon() {
    if (!m_gathering.isActive()) {
        m_gathering.start();
    }
}

QString LateRanks::sentenceOn(Part part) const {
    QVector<RankId> ranks;
    for (const auto& [process, late] : m_late) {
        if (late.part == part) {
            ranks << late.rank;
        }
    }
    if (ranks.isEmpty()) {
        return {};
    }
    const QString form = ranks.size() == 1 ? u"The %1 of %2 does not answer the request to stop."_s
                                           : u"The %1s of %2 do not answer the request to stop."_s;
    return form.arg(part == Part::Agent ? u"agent"_s : u"gdb"_s, rankListText(ranks));
}

void LateRanks::announce() {
    const QString notice = QString(sentenceOn(Part::Agent) + u' ' + sentenceOn(Part::Gdb)).trimmed();
    const QString former = std::exchange(m_notice, notice);
    if (notice == former) {
        return;
    }
    if (!former.isEmpty()) {
        emit m_events.messageGone(former);
    }
    if (!notice.isEmpty()) {
        m_notices.say(Severity::Error, notice, u"The host may be busy. Kill ends the job if it stays so."_s);
    }
}

} // namespace stopline::replay
