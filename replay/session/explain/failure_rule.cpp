// A crash, an abort, an exception or an error exit.
#include "replay/session/explain/guards.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// A crash goes before the aborts of other ranks, and those before exits.
std::optional<RankView> failedRank(const Inquest& inquest) {
    std::vector<RankView> failed;
    for (int rank = 0; rank < inquest.session.ranks.rankCount(); ++rank) {
        const RankProcess* live = inquest.ranks.live(RankId(rank));
        const RankView view = live != nullptr ? live->view() : inquest.session.ranks.rank(RankId(rank));
        if (stoppedByFailure(view) || view.phase > RankPhase::Exited ||
            (view.phase == RankPhase::Exited && view.exitCode != 0 && !view.endedWithJob)) {
            failed.push_back(view);
        }
    }
    return failed.empty() ? std::nullopt
                          : std::optional(std::ranges::min(failed, {}, [](const RankView& one) {
                                return std::pair(one.phase, one.why);
                            }));
}

Cure passesCrash() {
    return {{experiment::Request::Kind::ToEnd}, [](const experiment::Trial& trial) {
                using enum experiment::Outcome::Ending;
                const std::string& call = trial.changed.call;
                return trial.control.ending == Crash && trial.changed.ending == EndOfLog &&
                               call.starts_with("MPI_") && call != "MPI_Abort"
                           ? u"does not crash, and goes on to %1 in line %2"_s
                                 .arg(QString::fromStdString(call))
                                 .arg(trial.changed.spot.line)
                           : QString();
            }};
}

Task<> followBadAddress(Inquest& inquest, RankId rank) {
    constexpr int kMostSearches = 10;
    inquest.setActivity(u"following the bad address"_s);
    inquest.endQueries();
    inquest.session.origin.clear();
    Task<> search = inquest.await(inquest.session.origin.start(rank, {}));
    co_await search;
    Trail trail{.chain = inquest.session.origin.chain(), .readIn = UINT64_MAX};
    inquest.noteDoubts(rank, trail.chain.answer.doubts);
    const auto overrun = [&trail] {
        return trail.end().kind == seek::Link::Kind::Assigned ? trail.chain.answer.links.back().by
                                                              : std::string();
    };
    // Branches have led to a constant. The counter of a search loop is among their operands, but is no cause.
    const auto wasChosen = [&trail] {
        return !trail.chain.choices.isEmpty() &&
               trail.chain.choices.first().remark.startsWith(u"condition in");
    };
    explain::Verdict& verdict = inquest.addLead(u"The value that makes the rank crash comes from here."_s);
    verdict.addEffects(trail.chain.links);
    for (int count = 0; count < kMostSearches && overrun().empty() && !wasChosen() && trail.suspect();
         ++count) {
        co_await extendFurther(inquest, trail, 1);
        verdict.steps.clear();
        verdict.addEffects(trail.chain.links);
    }
    if (wasChosen() && !verdict.steps.isEmpty()) {
        trail.chain.choices.removeIf(
            [](const OriginChoice& one) { return one.scalar.expression.contains(u"intermediate value"); });
        std::ranges::stable_sort(trail.chain.choices, std::greater(),
                                 &OriginChoice::remark); // a loop's body first
        verdict.steps.first().text = u"%1, a constant that branches have chosen with %2"_s.arg(
            trail.end().value, trail.operandsText());
        Task<> inputs = addInputs(inquest, verdict, trail.values().mid(0, 2), 3);
        co_await inputs;
    }
    Cure cure = passesCrash();
    if (overrun().empty()) {
        co_return co_await testSkippedAssignments(inquest, trail, cure, verdict);
    }
    verdict.claim =
        u"This store lies outside its array, and overwrites the value that makes the rank crash."_s;
    cure.request.change = trail.changeOfStore({});
    const experiment::Trial trial = co_await inquest.test(trail.end().rank, cure.request);
    if (const QString success = cure.judge(trial); !success.isEmpty()) {
        verdict.experiment = u"In a replay without this store, rank %1 %2."_s.arg(rankText(rank), success);
    }
    co_return Unit{};
}

/// The branches of an error handler only decide how the error is reported.
bool isInHandler(const Guard& guard) {
    static const QRegularExpression kHandler(
        u"error|abort|fatal|exit|finali[sz]e|terminate|(\\b|_)(die|stop|fail|quit)"_s,
        QRegularExpression::CaseInsensitiveOption);
    return QString::fromStdString(guard.decision.branch.function).contains(kHandler);
}

Task<std::optional<Guard>> decisiveGuard(Inquest& inquest, RankId rank, const seek::ExecutedPlace& place) {
    constexpr std::uint64_t kMostCalls = 4;
    std::optional<Guard> inHandler;
    for (std::uint64_t back = 0; back < kMostCalls && 2 * back <= place.stretch.event; ++back) {
        const std::vector<Guard> guards =
            co_await guardsOf(inquest, place, rank, place.stretch.event - 2 * back);
        for (const Guard& guard : guards) {
            if (!guard.leadsAway() && !isInHandler(guard)) {
                co_return std::optional(guard);
            }
            inHandler = inHandler || guard.leadsAway() ? inHandler : guard;
        }
    }
    co_return inHandler;
}

/// An exit code alone has no place, so the last message of the rank stands for it.
Task<seek::ExecutedPlace> placeOfFailure(Inquest& inquest, const RankView& view) {
    co_await inquest.beginQueries();
    seek::Query query{seek::Query::Kind::LastLine};
    if (view.phase == RankPhase::Stopped) {
        const Result<Mark> found =
            co_await inquest.searches.operation().markOf(inquest.ranks.live(view.rank));
        const Mark stop = co_await found;
        query = pathQuery({seek::PathRequest::Kind::Stop}, stop);
        const Result<seek::ExecutedPlace> place =
            co_await attempt(inquest.get<seek::ExecutedPlace>(view.rank, query));
        if (place || view.why != StopWhy::ExitNoFinalize) {
            co_return place;
        }
    }
    query = {seek::Query::Kind::LastLine};
    const auto& lines = inquest.searches.output().lines();
    const auto last = std::find_if(lines.rbegin(), lines.rend(),
                                   [&view](const auto& one) { return one.rank == view.rank; });
    if (last != lines.rend()) {
        query = co_await inquest.searches.output().queryFor(std::size_t(lines.rend() - last - 1));
    }
    const seek::Answer line = co_await inquest.ask(view.rank, query);
    query = pathQuery({seek::PathRequest::Kind::Place}, line.spot.moment);
    co_return co_await inquest.get<seek::ExecutedPlace>(view.rank, query);
}

Task<> followTestedValue(Inquest& inquest, const RankView& view) {
    constexpr int kMostSearches = 4;
    inquest.setActivity(u"looking for the failed test"_s);
    const seek::ExecutedPlace place = co_await placeOfFailure(inquest, view);
    if (view.detail.startsWith(u"SIGFPE")) {
        explain::Verdict& verdict = inquest.addLead(u"This operation fails because of its operands."_s);
        co_await blameBranch(inquest, verdict, view.rank, place.moment, kMostSearches);
        co_return Unit{};
    }
    const std::optional<Guard> guard = co_await decisiveGuard(inquest, view.rank, place);
    if (!guard) {
        co_return failure(u"no branch shortly before the failure has led to it"_s);
    }
    const seek::Mark moment = co_await momentOf(inquest, *guard);
    // Turning this branch would always avoid the failure, so that experiment would prove nothing.
    explain::Verdict& verdict = inquest.addLead(u"This is the last test that has led to the failure."_s);
    const seek::SourceFrame& frame = place.stack.back();
    const seek::Trigger last = place.moment.hops.empty() ? seek::Trigger() : place.moment.hops.back().trigger;
    verdict.add(inquest.stepAt(view.rank,
                               {place.moment, place.stretch.event,
                                last.kind == seek::Trigger::Kind::Code ? last.address : 0, frame.file,
                                frame.line, frame.function},
                               Step::Role::Effect, stateText(view)));
    co_await blameBranch(inquest, verdict, view.rank, moment, kMostSearches);
    co_return Unit{};
}

} // namespace

Task<> explainFailure(Inquest& inquest) {
    const std::optional<RankView> view = failedRank(inquest);
    if (!view) {
        co_return Unit{};
    }
    const auto finding = std::ranges::find_if(inquest.findings, [&view](const Finding& one) {
        return one.ranks.contains(view->rank) &&
               (one.kind == FindingKind::Exception || one.kind == FindingKind::MissingFinalize ||
                (one.kind >= FindingKind::MpiError && one.kind <= FindingKind::ExitCode));
    });
    inquest.setSymptom(u"failure"_s, finding != inquest.findings.end()
                                         ? finding->text
                                         : u"Rank %1: %2."_s.arg(rankText(view->rank), stateText(*view)));
    co_await explainMisuse(inquest);
    if (view->why == StopWhy::MpiError) {
        co_return Unit{};
    }
    const bool hasBadAddress = view->detail.startsWith(u"SIGSEGV") || view->detail.startsWith(u"SIGBUS");
    Task<> search = hasBadAddress ? followBadAddress(inquest, view->rank) : followTestedValue(inquest, *view);
    const Status followed = co_await attempt(std::move(search));
    if (!followed) {
        inquest.note(followed.error().text);
    }
    if (!inquest.hasConfirmed()) {
        co_await searchCorruption(inquest, view->why == StopWhy::Signal);
    }
    co_return Unit{};
}

} // namespace stopline::replay
