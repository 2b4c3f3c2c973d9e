#include "replay/debugger/session/search/reverse/reverse_commands.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/search/operation/history_queries.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/protocol/search_requests.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QMap>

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

/// It is 0 unless the user has set the breakpoint by a line.
int lineOfBreakpoint(const BreakpointTable& table, const RankProcess* process, int id) {
    for (const BreakpointTable::Inserted& one : table.insertedIn(process)) {
        const bool namesLine = one.spec.location.section(u':', -1).toInt() > 0;
        if (one.spec.id == id && one.spec.kind == BreakpointKind::Line && namesLine) {
            return one.spec.line;
        }
    }
    return 0;
}

} // namespace

ReverseCommands::ReverseCommands(Core& core, StopSystem& stops, ControlSystem& control,
                                 SearchOperation& search)
    : m_notices(core.notices), m_focus(core.focus), m_breakpoints(stops.breakpoints), m_rules(control.rules),
      m_search(search) {}

QString ReverseCommands::whyNot(Verb verb) const {
    const CommandRefusal ofVerb = m_rules.refusalOf(verb);
    const CommandRefusal ofSearch = m_search.refusal();
    return !ofVerb || ofSearch.reason == CommandRefusal::Reason::NoSeeker ? ofSearch.text : ofVerb.text;
}

Status ReverseCommands::run(Verb verb) {
    const QString why = whyNot(verb);
    return why.isEmpty() ? m_search.begin(verb, searchAll(verb)) : Error{ErrorCode::Unavailable, why};
}

Task<Destinations> ReverseCommands::searchAll(Verb verb) {
    QVector<RankId> exited;
    for (const RankProcess* process : m_focus.processes()) {
        if (process->ended()) {
            exited << process->rank();
        }
    }
    if (!exited.isEmpty() && std::ranges::none_of(m_focus.processes(), &RankProcess::stopped)) {
        const Destinations ends = co_await m_search.lastLines(exited);
        if (verb != Verb::ReverseContinue) {
            co_return ends;
        }
        co_await m_search.moveFirst(ends);
    }
    QVector<RankId> ranks;
    std::vector<Task<Found>> searches;
    for (RankProcess* process : m_focus.processes()) {
        if (process->stopped()) {
            ranks << process->rank();
            searches.push_back(search(process, verb));
        }
    }
    const auto results = co_await allOf(searches);
    co_return combine(ranks, results);
}

Task<ReverseCommands::Found> ReverseCommands::search(RankProcess* process, Verb verb) const {
    using Way = seek::StepRequest::Way;
    const RankId rank = process->rank();
    const Result<Mark> mark = co_await m_search.markOf(process);
    const Mark from = co_await mark;
    seek::LastHitRequest hit;
    seek::Query query(seek::StepRequest{Way::Into}, from);
    if (verb == Verb::ReverseContinue) {
        hit.sites = co_await sitesOf(process);
        if (hit.sites.empty()) {
            co_return failure(rankSentence(rank, "has no breakpoint or watchpoint to go back to"));
        }
        query = {hit, from};
    } else if (verb != Verb::ReverseStep) {
        query = {seek::StepRequest{verb == Verb::ReverseNext ? Way::Over : Way::Out}, from};
    }
    const seek::Answer answer = co_await requireInWholeRun(m_search, rank, query);
    seek::LastHit found = query.is<seek::LastHitRequest>()
                              ? answer.resultOf<seek::LastHitRequest>()
                              : seek::LastHit{.spot = answer.resultOf<seek::StepRequest>()};
    const auto site = std::ranges::find(hit.sites, found.site, &seek::Site::id);
    StopWhy why = StopWhy::Step;
    if (site != hit.sites.end()) {
        why = site->size == 0 ? StopWhy::Breakpoint : StopWhy::Watchpoint;
        // The address can also belong to a call that is inlined into the breakpoint's line.
        if (const int line = lineOfBreakpoint(m_breakpoints, process, site->id); line > 0) {
            found.spot.line = line;
        }
    }
    co_return Found{m_search.targetOf(found.spot, why), answer.doubts};
}

Task<std::vector<seek::Site>> ReverseCommands::sitesOf(RankProcess* process) const {
    Future<> attached;
    process->awaitGdb(attached.handler());
    co_await attached;
    std::vector<seek::Site> sites;
    std::vector<std::pair<BreakpointTable::Inserted, Future<Result<QJsonValue>>>> questions;
    for (const BreakpointTable::Inserted& one : m_breakpoints.insertedIn(process)) {
        if (one.spent || one.spec.kind == BreakpointKind::Log) {
            continue;
        }
        if (one.spec.kind == BreakpointKind::Watch) {
            sites.push_back({one.spec.id, one.memory.address, quint64(one.memory.bytes),
                             reverseRule(one.spec, QJsonArray{0, 0})});
            continue;
        }
        for (const int number : one.numbers) {
            const Future<Result<QJsonValue>> reply;
            mi::callHelper(*process->gdb(), {}, "reverse.sites", {number}, reply.handler());
            questions.emplace_back(one, reply);
        }
    }
    for (auto& question : questions) {
        const auto& spec = question.first.spec;
        const Result<QJsonValue> reply = co_await question.second;
        const QJsonValue found = co_await reply;
        const QJsonArray addresses = found[u"addresses"].toArray();
        for (const QJsonValue address : addresses) {
            sites.push_back({spec.id, quint64(address.toInteger()), 0, reverseRule(spec, found[u"masks"]),
                             plainCondition(spec, found[u"filter"])});
        }
    }
    co_return sites;
}

Result<Destinations> ReverseCommands::combine(const QVector<RankId>& ranks,
                                              const std::vector<Result<Found>>& results) {
    Destinations found;
    QMap<RankId, QString> problems;
    std::map<std::string, QVector<RankId>> doubts;
    QVector<RankId> threaded;
    for (std::size_t i = 0; i < results.size(); ++i) {
        const RankId rank = ranks[qsizetype(i)];
        if (!results[i]) {
            problems[rank] = results[i].error().text;
            continue;
        }
        found[rank] = results[i].value().target;
        if (results[i].value().doubts.hasThreads()) {
            threaded << rank;
        }
        for (const std::string& doubt : results[i].value().doubts.texts()) {
            doubts[doubt] << rank;
        }
    }
    for (auto& [doubt, affected] : doubts) {
        std::ranges::sort(affected);
        const bool mayRace = threaded.contains(affected.first());
        m_notices.say(Severity::Warning,
                      QObject::tr("The place of %1 may not be exact: %2.")
                          .arg(rankListText(affected), rankSentence(affected.first(), doubt)),
                      mayRace
                          ? QObject::tr("If `verify` finds a difference, run the job with --serial-threads.")
                          : QString());
    }
    if (found.empty()) {
        return problems.isEmpty() ? Error{ErrorCode::NotStopped, QObject::tr("no rank is stopped")}
                                  : failure(problems.first());
    }
    if (!problems.isEmpty()) {
        m_notices.say(Severity::Warning,
                      QObject::tr("Not moving %1: %2.").arg(rankListText(problems.keys()), problems.first()));
    }
    return found;
}

} // namespace stopline::replay
