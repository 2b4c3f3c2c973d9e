// A job that has not finished: an endless loop, or a slow job.
#include "replay/analyses/explain/plans/loop_progress.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/debugger/queries/rank_sentence.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

struct RankLoop {
    RankId rank;
    experiment::Loop loop;
    bool callsMpi = false;
};

/// A rank outside MPI is examined between its calls first.
Task<RankLoop> examineRank(Inquest& inquest, RankId rank, bool callsMpi) {
    constexpr std::uint64_t kRecentEvents = 2000;
    experiment::LoopRequest request;
    if (callsMpi) {
        const std::uint64_t last = inquest.timeline().lastEvent(rank).value();
        request.witness.sent.event = (last - std::min(last / 2, kRecentEvents)) | 1;
    } else {
        const Mark stop = co_await inquest.session.queries.presentMark(rank);
        if (stop.stops.size() == 0) {
            co_return failure(rankSentence(rank, "has no known place"));
        }
        request.witness.moment = seek::Mark{stop.calls};
        request.until = stop.stops.back().pc;
    }
    const experiment::Loop loop = co_await inquest.ask(rank, questions::loop(request));
    co_return RankLoop{rank, loop, callsMpi};
}

Task<std::vector<RankLoop>> examineRanks(Inquest& inquest, const std::vector<RankId>& ranks, bool callMpi) {
    co_await inquest.beginQueries();
    std::vector<Task<RankLoop>> tasks;
    std::ranges::transform(ranks, std::back_inserter(tasks),
                           [&](RankId rank) { return examineRank(inquest, rank, callMpi); });
    const std::vector<Result<RankLoop>> results = co_await allOf(tasks);
    std::vector<RankLoop> loops;
    for (const Result<RankLoop>& result : results) {
        if (result) {
            loops.push_back(result.value());
        }
    }
    co_return loops;
}

/// Another rank could end such a loop through the window's memory.
bool hasWindows(const Timeline& timeline, RankId rank) {
    return timeline.anyDetails(rank, [](const trace::EventDetails& one) {
        return trace::functionName(one.function).starts_with("MPI_Win");
    });
}

struct LoopCondition {
    const experiment::LoopExit* exit = nullptr;
    LoopProgress progress = {};
};

/// The exit that the loop approaches, or else the one by which it is meant to end.
Task<LoopCondition> conditionOf(Inquest& inquest, const RankLoop& found) {
    constexpr std::size_t kMostExits = 6;
    static const QRegularExpression kRegularExit(uR"(\b(while|for|do|break)\b|\bexit$)"_s,
                                                 QRegularExpression::CaseInsensitiveOption);
    const auto rankOf = [&](const LoopCondition& one) {
        return std::pair(std::max(one.progress.kind, LoopProgress::Kind::Stands),
                         inquest.statementAt(sourceOfPlace(one.exit->first)).contains(kRegularExit));
    };
    const std::vector<experiment::LoopExit>& exits = found.loop.exits;
    LoopCondition best;
    for (std::size_t i = exits.size() - std::min(exits.size(), kMostExits); i < exits.size(); ++i) {
        LoopCondition one{&exits[i]};
        if (!found.loop.repeats) {
            const Result<LoopProgress> progress = co_await attempt(progressOf(inquest, found.rank, exits[i]));
            one.progress = progress ? progress.value() : LoopProgress();
        }
        best = best.exit == nullptr || rankOf(one) >= rankOf(best) ? one : best;
    }
    co_return best;
}

QString suspicionOf(const RankLoop& found, const LoopProgress& progress) {
    QStringList names;
    for (const std::string& name : found.loop.changedNames) {
        names << (name.empty() ? u"unnamed memory"_s : QString::fromStdString(name));
    }
    names.removeDuplicates();
    const QString rank = u"rank "_s + rankText(found.rank);
    QString data;
    if (found.loop.changedWords > found.loop.changedNames.size()) {
        data = u"Other data of %1 changes, so the job may also be slow."_s.arg(rank);
    } else if (names.isEmpty()) {
        data = u"It changes no memory of %1, but may count in a register or wait for something."_s.arg(rank);
    } else {
        data = u"On %1, it changes only %2."_s.arg(rank, names.join(u", "));
    }
    return u"This loop may make no progress%1. %2"_s.arg(
        progress.text.isEmpty() ? QString() : u": its condition "_s + progress.text, data);
}

/// The branch that keeps the loop from changing the only variable of its condition.
Task<> addSkippedUpdate(Inquest& inquest, explain::Verdict& verdict, OriginChoice variable, seek::Mark from) {
    const experiment::Change store{experiment::Change::Kind::Store, from, variable.query.cell};
    const std::vector<SkippedStore> skipped =
        co_await inquest.ask(variable.rank, questions::skippedStores(store, variable.query.mark));
    if (skipped.size() == 1) {
        const Step branch =
            inquest.stepAt(variable.rank, skipped.front().branch, Step::Role::Input,
                           u"skips the assignment in line %1"_s.arg(skipped.front().store.line));
        verdict.claim += u" `%1` stays %2, because the branch at %3 skips its assignment."_s.arg(
            variable.scalar.expression, variable.scalar.text(), lineText(branch.location));
        verdict.add(branch);
    }
    co_return Unit{};
}

Task<> addCondition(Inquest& inquest, explain::Verdict& verdict, const RankLoop& found,
                    const experiment::LoopExit* exit) {
    constexpr int kMostSearches = 4;
    if (exit == nullptr || inquest.request.onlyEndless) {
        verdict.add(
            inquest.stepAt(found.rank, found.loop.head, Step::Role::Cause, u"the start of the loop"_s));
        co_return Unit{};
    }
    const seek::Mark moment = exit->latest.empty() ? exit->first.moment : exit->latest.back();
    const Trail branch = co_await blameBranch(inquest, verdict, found.rank, moment, kMostSearches);
    const QVector<OriginChoice> operands = branch.values();
    if (operands.size() == 1 && found.callsMpi && found.loop.repeats && exit->latest.size() == 2 &&
        !verdict.contributor) {
        co_await attempt(addSkippedUpdate(inquest, verdict, operands.first(), exit->latest.front()));
    }
    if (verdict.contributor) {
        verdict.claim +=
            u" The contribution of rank %1 keeps it going."_s.arg(rankText(*verdict.contributor));
    }
    co_return Unit{};
}

Task<> examineLoops(Inquest& inquest) {
    std::vector<RankId> unfinished;
    std::vector<RankId> outsideMpi;
    for (const RankView& view : inquest.session.run.liveRanks()) {
        if (view.phase == RankPhase::Stopped && view.why != StopWhy::Paused) {
            co_return Unit{};
        }
        if (view.phase == RankPhase::Stopped && view.callName != u"MPI_Finalize") {
            unfinished.push_back(view.rank);
        }
        if (view.phase == RankPhase::Stopped && !view.insideMpi) {
            outsideMpi.push_back(view.rank);
        }
    }
    if (unfinished.empty() || inquest.result.hasSymptom()) {
        co_return Unit{};
    }
    inquest.setSymptom(explain::Symptom::Unfinished, u"The job has not finished."_s);
    if (inquest.skipsScript(inquest.session.ranks.rank(unfinished.front()).location)) {
        co_return Unit{};
    }
    inquest.setActivity(u"comparing iterations"_s);
    const auto repeats = [&inquest](const RankLoop& one) {
        return one.loop.repeats && !hasWindows(inquest.timeline(), one.rank);
    };
    std::vector<RankLoop> loops = co_await examineRanks(inquest, outsideMpi, false);
    std::ranges::stable_partition(loops, repeats);
    // A rank that still works might end the loop through shared memory.
    bool isEndless =
        !loops.empty() && loops.size() == outsideMpi.size() && std::ranges::all_of(loops, repeats);
    if (loops.empty() || (!isEndless && loops.front().loop.changedNames.empty())) {
        const std::vector<RankLoop> calling = co_await examineRanks(inquest, unfinished, true);
        isEndless = calling.size() == unfinished.size() && std::ranges::all_of(calling, repeats);
        loops = isEndless || loops.empty() ? calling : loops;
    }
    if (loops.empty()) {
        co_return failure(u"no rank has come back to the same place, so no iterations were compared"_s);
    }
    const RankLoop found =
        isEndless ? loops.front()
                  : std::ranges::max(loops, {}, [](const RankLoop& one) { return one.loop.changedWords; });
    const QString rank = u"rank "_s + rankText(found.rank);
    const LoopCondition condition = co_await conditionOf(inquest, found);
    const LoopProgress& progress = condition.progress;
    if (progress.kind == LoopProgress::Kind::Approaches) { // that proves nothing, so it is only a note
        inquest.note(
            u"The loop at %1 seems to approach its end: on %2, its condition %3. The job may only be slow."_s
                .arg(lineText(sourceOfPlace(condition.exit->first)), rank, progress.text));
        co_return Unit{};
    }
    const seek::Spot& test = condition.exit != nullptr ? condition.exit->first : found.loop.head;
    const QString values =
        u"values EXPRESSION at %1 rank %2"_s.arg(lineText(sourceOfPlace(test)), rankText(found.rank));
    explain::Verdict& verdict =
        inquest.addLead(isEndless ? u"This loop never ends."_s : suspicionOf(found, progress), {values});
    if (isEndless) {
        verdict.experiment =
            u"In a replay, %1 comes back to the same place with equal registers and variables, and has no input%2."_s
                .arg(found.callsMpi ? u"each rank"_s : rank, found.callsMpi ? u" but messages"_s : QString());
    }
    co_return co_await addCondition(inquest, verdict, found, condition.exit);
}

} // namespace

Task<> explainLoop(Inquest& inquest) {
    const bool hadSymptom = inquest.result.hasSymptom();
    const Status examined = co_await attempt(examineLoops(inquest));
    if (!hadSymptom && inquest.result.hasSymptom()) { // the loop may poll for a message with a wrong tag
        co_await explainMisuse(inquest);
    }
    co_return examined;
}

} // namespace stopline::replay
