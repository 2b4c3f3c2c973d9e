#include "replay/session/search/reverse_commands.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/job/countdown.h"
#include "replay/session/control/control_system.h"
#include "replay/session/control/verb_rules.h"
#include "replay/session/core/core.h"
#include "replay/session/core/notices.h"
#include "replay/session/core/rank_focus.h"
#include "replay/session/stops/breakpoint_table.h"
#include "replay/session/stops/stop_system.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::string reverseRule(const BreakpointSpec& spec, const QJsonValue& masks) {
    if (spec.condition.isEmpty() && spec.peer < 0 && spec.tag < 0) {
        return {};
    }
    const QJsonObject rule{{u"condition"_s, spec.condition}, {u"message"_s, QString()}, {u"ignore"_s, 0},
                           {u"peer"_s, spec.peer},           {u"tag"_s, spec.tag},      {u"masks"_s, masks}};
    return QJsonDocument(rule).toJson(QJsonDocument::Compact).toStdString();
}

std::string plainCondition(const BreakpointSpec& spec, const QJsonValue& filter) {
    const bool isCall = spec.kind == BreakpointKind::Mpi;
    return (isCall && !spec.condition.isEmpty()) || qgetenv("STOPLINE_CONDITIONS") == "gdb"
               ? std::string()
               : (isCall ? filter.toString() : spec.condition).toStdString();
}

} // namespace

ReverseCommands::ReverseCommands(Core& core, StopSystem& stops, ControlSystem& control,
                                 SearchOperation& search)
    : m_notices(core.notices), m_focus(core.focus), m_breakpoints(stops.breakpoints), m_rules(control.rules),
      m_search(search) {}

QString ReverseCommands::whyNot(Verb verb) const {
    const QString why = m_rules.whyNot(verb);
    return why.isEmpty() ? m_search.whyNot() : why;
}

Status ReverseCommands::run(Verb verb) {
    const QString why = whyNot(verb);
    return why.isEmpty() ? m_search.begin(verb, [this, verb] { searchAll(verb); })
                         : Error{ErrorCode::Unavailable, why};
}

void ReverseCommands::searchAll(Verb verb) {
    QVector<RankId> exited;
    for (const RankProcess* process : m_focus.processes()) {
        if (process->ended()) {
            exited << process->rank();
        }
    }
    if (!exited.isEmpty() && std::ranges::none_of(m_focus.processes(), &RankProcess::stopped)) {
        m_search.leaveExit(exited, verb == Verb::ReverseContinue ? [this, verb] { searchAll(verb); }
                                                                 : std::function<void()>());
        return;
    }
    m_found.clear();
    m_problems.clear();
    m_doubts.clear();
    const Countdown answered([this] { finish(); });
    for (RankProcess* process : m_focus.processes()) {
        if (!process->stopped()) {
            continue;
        }
        answered.begin();
        prepare(process, verb,
                m_search.whileSearching(
                    [this, rank = process->rank(), answered](const Result<seek::Query>& query) {
                        if (!query) {
                            m_problems[rank] = query.error().text;
                            answered();
                            return;
                        }
                        m_search.ask(rank, query.value(),
                                     [this, rank, query, answered](const seek::Answer& answer) {
                                         onAnswer(rank, query.value(), answer);
                                         answered();
                                     });
                    }));
    }
    answered();
}

void ReverseCommands::prepare(RankProcess* rank, Verb verb, const ResultHandler<seek::Query>& handler) const {
    using Kind = seek::Query::Kind;
    m_search.markOf(rank, [this, rank, verb, handler](const Result<seek::Mark>& mark) {
        if (!mark) {
            handler(mark.error());
        } else if (verb == Verb::ReverseContinue) {
            rank->awaitGdb([this, rank, mark, handler] {
                addSites(rank, {Kind::Continue, {}, mark.value()}, handler);
            });
        } else {
            handler(seek::Query{verb == Verb::ReverseStep   ? Kind::Step
                                : verb == Verb::ReverseNext ? Kind::Next
                                                            : Kind::Finish,
                                {},
                                mark.value()});
        }
    });
}

void ReverseCommands::addSites(RankProcess* rank, const seek::Query& query,
                               const ResultHandler<seek::Query>& handler) const {
    const auto full = std::make_shared<Result<seek::Query>>(query);
    const Countdown listed([full, handler, id = rank->rank()] {
        handler(*full && full->value().sites.empty()
                    ? Error{ErrorCode::Unavailable,
                            rankSentence(id, "has no breakpoint or watchpoint to go back to")}
                    : *full);
    });
    for (const BreakpointTable::Inserted& one : m_breakpoints.insertedIn(rank)) {
        if (one.spent || one.spec.kind == BreakpointKind::Log) {
            continue;
        }
        if (one.spec.kind == BreakpointKind::Watch) {
            full->value().sites.push_back({one.spec.id, one.memory.address, quint64(one.memory.bytes),
                                           reverseRule(one.spec, QJsonArray{0, 0})});
            continue;
        }
        for (const int number : one.numbers) {
            listed.begin();
            mi::callHelper(*rank->gdb(), {}, "reverse.sites", {number},
                           [full, listed, spec = one.spec](const Result<QJsonValue>& found) {
                               if (!found) {
                                   *full = found.error();
                               }
                               for (const QJsonValue address :
                                    *full ? found.value()[u"addresses"].toArray() : QJsonArray()) {
                                   full->value().sites.push_back(
                                       {spec.id, quint64(address.toInteger()), 0,
                                        reverseRule(spec, found.value()[u"masks"]),
                                        plainCondition(spec, found.value()[u"filter"])});
                               }
                               listed();
                           });
        }
    }
    listed();
}

void ReverseCommands::onAnswer(RankId rank, const seek::Query& query, const seek::Answer& answer) {
    if (!answer.error.empty()) {
        m_problems[rank] = rankSentence(rank, answer.error);
        return;
    }
    const auto site = std::ranges::find(query.sites, answer.site, &seek::Site::id);
    m_found[rank] = m_search.targetOf(answer.spot, site == query.sites.end() ? StopWhy::Step
                                                   : site->size == 0         ? StopWhy::Breakpoint
                                                                             : StopWhy::Watchpoint);
    for (const std::string& doubt : answer.doubts) {
        m_doubts[doubt] << rank;
    }
}

void ReverseCommands::finish() {
    for (auto& [doubt, ranks] : m_doubts) {
        std::ranges::sort(ranks);
        m_notices.say(Severity::Warning, QObject::tr("The place of %1 may not be exact: %2.")
                                             .arg(rankListText(ranks), rankSentence(ranks.first(), doubt)));
    }
    if (m_found.empty()) {
        m_search.end(m_problems.empty() ? QObject::tr("no rank is stopped") : m_problems.begin()->second);
        return;
    }
    QVector<RankId> staying;
    for (const auto& problem : m_problems) {
        staying << problem.first;
    }
    if (!staying.isEmpty()) {
        m_notices.say(
            Severity::Warning,
            QObject::tr("Not moving %1: %2.").arg(rankListText(staying), m_problems.begin()->second));
    }
    m_search.moveTo(m_found);
}

} // namespace stopline::replay
