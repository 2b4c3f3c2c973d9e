#include "replay/analyses/session/good_run/good_places.h"

#include "replay/analyses/comparison/differences/path_comparison.h"
#include "replay/analyses/session/good_run/good_iteration.h"
#include "replay/debugger/job/frames/frame_id.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/protocol/experiment_protocol.h"

#include <QScopeGuard>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

seek::Query queryForSpot(const seek::Mark& moment) {
    return experiment::SpotRequest{.moment = moment};
}

bool isPythonSpot(const seek::Spot& spot) {
    return languageOfFile(QString::fromStdString(spot.file)) == LanguageId::Python;
}

/// After the same calls and the same branches. It blocks.
Result<seek::Mark> correspondingMoment(parting::RunPair& runs, RankId rank, const seek::Spot& own) try {
    using Kind = parting::PathOutcome::Kind;
    const std::uint64_t call = own.event != 0 ? (own.event - 1) | 1 : 0;
    if (const auto other = runs.pairCalls(rank, {call, call})) {
        return failure(u"the runs make other MPI calls from event %1 on"_s.arg(other->bad));
    }
    if (const QString why = whyOutOfStep(runs, rank, call, own); !why.isEmpty()) {
        return failure(why);
    }
    if (own.pc == 0 || isPythonSpot(own)) { // the moment of a Python line counts the lines since the call
        return own.moment;
    }
    const auto place = runs.get(parting::Run::Bad, seek::PlaceRequest(), own.moment);
    const parting::PathOutcome outcome = comparePaths(runs, parting::Run::Bad, place, nullptr);
    if (outcome.kind == Kind::Parted) {
        return failure(u"the runs part at %1, from where the good run goes to line %2 instead of %3"_s.arg(
            parting::placeText(outcome.decisions.bad.branch),
            QString::number(outcome.decisions.good.nextLine),
            QString::number(outcome.decisions.bad.nextLine)));
    }
    if (outcome.kind == Kind::Missing) {
        return failure(u"its program lacks the statement at "_s +
                       parting::placeText(outcome.stack.at(outcome.level)));
    }
    const auto moments = outcome.kind == Kind::Counterpart ? outcome.moments() : std::nullopt;
    return moments ? Result<seek::Mark>(moments->good)
                   : failure(u"the branches that lead here cannot be paired"_s);
} catch (const compare::CompareError& error) {
    return failure(QString::fromUtf8(error.what()));
}

} // namespace

Status GoodPlaces::prepare(RankId rank, Need need) {
    // Without this, a search would re-execute a job that has ended.
    const QString why = m_comparison.whyNot().isEmpty() ? m_search.whyNot() : m_comparison.whyNot();
    return why.isEmpty() ? m_search.begin(Verb::Origin, search(rank, need)) : failure(why);
}

Task<Destinations> GoodPlaces::search(RankId rank, Need need) {
    const auto endWorker = qScopeGuard([this] { m_paths.cancel(); });
    m_search.setTitle(u"Replaying the good run"_s);
    m_good.prepare(m_comparison.options().reference, rank);
    co_await awaitReplay();
    if (need == Need::Place) {
        const seek::Spot own = co_await ownPlace(rank);
        const Result<seek::Spot> found = co_await attempt(counterpartOf(rank, own));
        if (!found) {
            co_return failure(
                u"the good run has no corresponding place: %1. Choose one with `good when` or `good goto-output`"_s
                    .arg(found.error().text));
        }
        m_place = found.value();
    }
    co_return Destinations();
}

Task<> GoodPlaces::awaitReplay() {
    Future<Result<OriginChain>> prepared;
    m_good.whenReady(prepared.handler());
    const Result<OriginChain> ready = co_await prepared;
    co_await nextTurn();
    if (!ready) {
        co_return failure(u"the good run cannot be replayed: "_s + ready.error().text);
    }
    co_return Unit{};
}

Task<seek::Spot> GoodPlaces::ownPlace(RankId rank) {
    const Mark mark = co_await m_search.currentMark(rank);
    const RankView view = m_ranks.current(rank)->view();
    if (const Mark::Kind kind = ownStop(rank).mark.kind;
        kind == Mark::Kind::Event || kind == Mark::Kind::Inside) {
        co_return seek::Spot{{}, view.place.event.value()};
    }
    const seek::Query query = m_paths.withPriority(queryForSpot(mark));
    const seek::Answer answer = co_await m_search.require(rank, query);
    co_return answer.resultOf<experiment::SpotRequest>();
}

Task<seek::Spot> GoodPlaces::counterpartOf(RankId rank, seek::Spot own) {
    const Timeline& good = m_good.recording().timeline();
    if (good.rankCount() != m_ranks.count()) {
        co_return failure(u"it has another number of ranks"_s);
    }
    if (m_comparison.report() != nullptr && m_comparison.report()->restart) {
        co_return failure(u"this run is a restart"_s);
    }
    if (good.lastEvent(rank).value() < own.event) {
        co_return failure(u"it ends after fewer MPI calls"_s);
    }
    const QString recording = m_comparison.options().reference;
    const auto found = std::make_shared<Result<seek::Mark>>(seek::Mark());
    const std::function<void(parting::RunPair&)> work = [=](parting::RunPair& runs) {
        *found = correspondingMoment(runs, rank, own);
    };
    m_paths.begin({.recording = recording}, {});
    co_await m_paths.examine(work);
    const seek::Mark moment = co_await *found;
    if (own.pc == 0) {
        co_return own;
    }
    const seek::Query query = m_paths.withPriority(queryForSpot(moment));
    const seek::Answer answer = co_await m_good.require(recording, rank, query);
    const seek::Spot theirs = answer.resultOf<experiment::SpotRequest>();
    if (isPythonSpot(own) &&
        (theirs.line != own.line || theirs.function != own.function || theirs.event != own.event)) {
        co_return failure(u"it runs other Python lines since the last call"_s);
    }
    co_return theirs;
}

} // namespace stopline::replay
