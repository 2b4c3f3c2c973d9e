#include "app/dap/status_events.h"

#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/job/verdicts.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;

StatusEvents::StatusEvents(Adapter& adapter)
    : m_adapter(adapter), m_notices(adapter.dispatcher, NoticePrinter::JobEnd::Silent),
      m_output(adapter.session) {
    const SessionEvents* events = adapter.session.events();
    connect(&m_output, &OutputLines::ready, this, &StatusEvents::sendOutput);
    connect(events, &SessionEvents::jobEnded, &m_output, &OutputLines::flush);
    connect(events, &SessionEvents::findingsChanged, this, &StatusEvents::sendFindings);
    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &StatusEvents::sendStatus);
    for (const auto signal :
         {&SessionEvents::focusChanged, &SessionEvents::ranksChanged, &SessionEvents::stopped}) {
        connect(events, signal, this, [this] { m_due.start(0); });
    }
    connect(events, &SessionEvents::rankChanged, this, &StatusEvents::announceDifference);
    connect(&adapter.session.groups(), &RankGroups::changed, this, [this] { m_due.start(0); });
}

void StatusEvents::sendOutput(int stream, const QString& lines) {
    Client& client = m_adapter.client;
    if (!client.congested()) {
        m_skipping = false;
        client.print(lines, stream == 2 ? u"stderr"_s : u"stdout"_s);
    } else if (!std::exchange(m_skipping, true)) {
        client.print(
            u"Output is skipped here, because it comes faster than the editor reads. The verb `output` "
            u"prints the latest."_s);
    }
}

/// A verdict comes while the rank stands, so the editor has to read its names and values again.
void StatusEvents::announceDifference(RankId rank) {
    const RankView view = m_adapter.session.ranks().rank(rank);
    if (!view.verdict || view.phase != RankPhase::Stopped) {
        return;
    }
    m_due.start(0);
    const QString text =
        view.verdict->state == Verdict::State::Differs ? verdictText(*view.verdict) : QString();
    if (std::exchange(m_differences[rank], text) == text || text.isEmpty()) {
        return;
    }
    m_adapter.client.print(u"Rank %1 %2."_s.arg(rankText(rank), text));
    if (m_adapter.client.supports(u"supportsInvalidatedEvent")) {
        m_adapter.client.notify(u"invalidated"_s, {{u"areas"_s, QJsonArray{u"threads"_s, u"variables"_s}}});
    }
}

void StatusEvents::sendStatus() {
    const UsesAll session = m_adapter.session;
    QVector<RankId> past = allRanks(session);
    past.removeIf([session](RankId rank) { return !session.ranks().rank(rank).past; });
    QJsonArray ranks;
    for (const RankId rank : allRanks(session)) {
        ranks << rankText(rank);
    }
    QJsonObject status{{u"focus"_s, focusText(session.ranks().focus())},
                       {u"ranks"_s, ranks},
                       {u"past"_s, rankListText(past)},
                       {u"groups"_s, QJsonArray::fromStringList(session.groups().all().keys())}};
    QJsonObject verdicts;
    for (const RankId rank : std::as_const(past)) {
        if (const auto verdict = session.ranks().rank(rank).verdict) {
            verdicts.insert(rankText(rank), toJson(*verdict));
        }
    }
    if (!verdicts.isEmpty()) {
        status.insert(u"verification", verdicts);
    }
    if (std::exchange(m_status, status) != status) {
        m_adapter.client.notify(u"stopline/status"_s, status);
    }
}

void StatusEvents::sendFindings() {
    QJsonArray list;
    for (const Finding& finding : m_adapter.session.findings().findings()) {
        QJsonArray places;
        for (const FindingSide& side : finding.sides) {
            QJsonObject place = m_adapter.sources.position(side.source.file, side.source.line);
            place[u"text"] = u"%1: %2"_s.arg(ranksPhrase(side.ranks), side.action);
            places << place;
        }
        list << QJsonObject{{u"id"_s, finding.rule().id.toString()},
                            {u"level"_s, levelText(finding.level)},
                            {u"text"_s, finding.text},
                            {u"places"_s, places}};
    }
    if (std::exchange(m_findings, list) != list) {
        m_adapter.client.notify(u"stopline/findings"_s, {{u"findings"_s, list}});
    }
}

} // namespace stopline::app::dap
