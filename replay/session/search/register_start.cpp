#include "replay/session/search/register_start.h"

#include "gdbmi/agent/protocol/wire.h"
#include "replay/job/rank_table.h"
#include "replay/session/search/search_operation.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

OriginChoice choiceOfHeld(RankId rank, const QString& name, const QString& kind, const seek::HeldValue& held,
                          seek::RegisterRequest::Task task) {
    OriginChoice choice{
        rank, {name, kind, {0, held.bytes}}, {seek::Query::Kind::LastValues, {}, held.moment}};
    choice.query.text = wire::encode(seek::RegisterRequest{task, {}, {}, held});
    return choice;
}

} // namespace

void RegisterStart::atVariable(RankId rank, const QString& expression, const Handler& handler,
                               const std::function<void()>& otherwise) {
    const auto found = [=, this](const Result<LastValueFinder::Found>& result) {
        if (!result || result.value().starts.empty()) {
            otherwise();
            return;
        }
        const OptimisedVariables& variables = result.value().variables;
        const LastValue& last = variables.last.first();
        const LastValueFinder::Start& start = result.value().starts.front();
        if (last.value.isEmpty()) {
            m_search.end(u"%1 is not in memory, and cannot be followed: %2"_s.arg(last.name, last.remark));
            return;
        }
        Start begun{
            choiceOfHeld(rank, last.name, start.kind, start.held, seek::RegisterRequest::Task::Follow),
            start.current ? u"value of "_s + last.name
                          : u"%1 is optimised out; this is its %2"_s.arg(last.name, last.text())};
        for (const MergedVariable& merged : variables.merged) {
            begun.notes << u"%1 is %2"_s.arg(merged.name, merged.text());
        }
        handler(begun);
    };
    m_finder.findStart(rank, expression, m_search.whileSearching(found));
}

void RegisterStart::atCrash(RankId rank, const Handler& handler) {
    RankProcess* process = m_ranks.current(rank);
    const QString signal = process->view().detail.section(u',', 0, 0);
    if (process->view().why != StopWhy::Signal || (signal != u"SIGSEGV" && signal != u"SIGBUS")) {
        m_search.end(rankSentence(rank, "does not stand at a SIGSEGV or SIGBUS; name the value to follow"));
        return;
    }
    const auto answered = [=, this](const seek::Answer& answer) {
        const auto cause = wire::decode<seek::CrashCause>(answer.data);
        if (!answer.error.empty() || !cause) {
            m_search.end(rankSentence(rank, answer.error));
            return;
        }
        const QString role = QString::fromStdString(cause->role);
        Start begun{choiceOfHeld(rank, role, cause->pointer ? u"pointer"_s : u"signed"_s, cause->held,
                                 seek::RegisterRequest::Task::FollowCopies),
                    u"%1: %2"_s.arg(signal, role)};
        OriginChain doubts;
        for (const std::string& doubt : answer.doubts) {
            doubts.addDoubt(rank, doubt);
        }
        begun.notes = doubts.notes;
        handler(begun);
    };
    m_search.markOf(process, m_search.whileSearching([=, this](const Result<seek::Mark>& mark) {
        if (!mark) {
            m_search.end(mark.error().text);
            return;
        }
        seek::Query query{seek::Query::Kind::LastValues, {}, mark.value()};
        query.text = wire::encode(seek::RegisterRequest{seek::RegisterRequest::Task::Crash});
        m_search.ask(rank, query, answered);
    }));
}

} // namespace stopline::replay
