#include "replay/debugger/session/steps/step_search.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/steps/loop_survey.h"

#include <algorithm>

namespace stopline::replay {

void StepNeeds::merge(StepNeeds other) {
    isPatient = isPatient || other.isPatient;
    allSteps = allSteps || other.allSteps;
    otherLoops = otherLoops || other.otherLoops;
    steps.merge(other.steps);
    std::ranges::move(other.moments, std::back_inserter(moments));
}

std::vector<const StepLoop*> StepSearch::loops() const {
    std::vector<const StepLoop*> all;
    std::ranges::transform(m_scanners, std::back_inserter(all), [](const auto& one) { return &one->loop(); });
    return all;
}

const LoopScanner* StepSearch::chosen() const {
    return m_chosen && m_chosen->loop().isMeasured ? m_chosen.get() : nullptr;
}

StepMoment StepSearch::momentOf(const RankView& view) const {
    const bool isKnown = m_shown && m_shown->place == view.place && m_shown->line == lineText(view.location);
    return {.event = view.place.event, .mark = isKnown ? std::optional(m_shown->mark) : std::nullopt};
}

/// The choice is open while the run is young, and again when the time loop has ended.
bool StepSearch::needsSurvey(const PastReach& reach, const LoopChoice& choice) const {
    if (!m_surveyed || choice != m_choice) {
        return true;
    }
    if (reach.endCall == m_surveyed->endCall && reach.isOver == m_surveyed->isOver) {
        return false;
    }
    const std::uint32_t known = m_surveyed->endCall - m_surveyed->firstCall;
    return !m_chosen || !m_chosen->isSettled() || m_chosen->loop().exit || reach.isOver ||
           reach.firstCall != m_surveyed->firstCall || reach.endCall > m_surveyed->endCall + known / 4;
}

/// If the loop is known, as from the sets of a history, and the rank's past begins within it, the calls near
/// the checkpoints tell all that the scanner needs.
Task<std::vector<SampledLoop>> StepSearch::sampleLoops(PastReach reach, LoopChoice choice, bool wantsAll) {
    if (m_buildTime == 0) {
        m_buildTime = co_await m_past.buildTime();
    }
    LoopSurvey plan{.buildTime = m_buildTime, .counter = choice.counter, .noCounters = choice.noCounters};
    const bool knowsLoop = !choice.place.isEmpty() && !wantsAll;
    if (knowsLoop && reach.startsLate && m_past.isShort(reach.firstCall, reach.endCall)) {
        plan.isSparse = true;
        const std::vector<SampledLoop> loops = co_await surveyLoops(m_past, reach, plan);
        const auto fillsSpan = [&](const SampledLoop& loop) {
            const SourceLocation head{QString::fromStdString(loop.head.file), loop.head.line, {}, {}};
            return lineText(head) == choice.place && loop.firstCall == reach.firstCall;
        };
        if (std::ranges::any_of(loops, fillsSpan)) {
            m_isSparse = true;
            co_return loops;
        }
        plan.isSparse = false;
    }
    const std::vector<SampledLoop> loops = co_await surveyLoops(m_past, reach, plan);
    m_isSparse = false;
    co_return loops;
}

Task<StepSearch::Scanners> StepSearch::survey(PastReach reach, LoopChoice choice, bool wantsAll) {
    const std::vector<SampledLoop> sampled = co_await sampleLoops(reach, choice, wantsAll);
    Scanners scanners;
    for (const SampledLoop& loop : sampled) {
        const auto staysValid = [&](const std::shared_ptr<LoopScanner>& one) {
            const QString& counter = one->loop().counter;
            const bool keepsCounter =
                counter.isEmpty() || loop.candidates().contains(counter) ||
                (!loop.integers.contains(counter) && !loop.noCounters.contains(counter));
            return one->sampled().head == loop.head && one->isSettled() && keepsCounter &&
                   choice.counter == m_choice.counter;
        };
        const auto known = std::ranges::find_if(m_scanners, staysValid);
        scanners.push_back(known != m_scanners.end() ? *known : std::make_shared<LoopScanner>(m_past, loop));
        scanners.back()->setSamples(loop);
    }
    co_return scanners;
}

/// A rank that lacks the loop of the user's choice takes its own likely one.
Task<std::shared_ptr<LoopScanner>> StepSearch::choose(Scanners scanners, PastReach reach, LoopChoice choice,
                                                      bool isPatient) {
    const auto isNamed = [&choice](const auto& one) { return lineText(one->loop().place) == choice.place; };
    if (choice.isOnly || std::ranges::any_of(scanners, isNamed)) {
        std::erase_if(scanners, std::not_fn(isNamed));
    } else if (choice.counter.isEmpty()) {
        std::erase_if(scanners, [](const auto& one) { return one->loop().isSetup; });
    }
    std::optional<Error> problem;
    for (const std::shared_ptr<LoopScanner>& scanner : scanners) {
        const Status measured = co_await attempt(scanner->measure(reach, choice.counter, isPatient));
        if (measured) {
            co_return scanner;
        }
        problem = problem.value_or(measured.error());
        if (choice.counter.isEmpty() || measured.error().code == ErrorCode::Cancelled) {
            co_return measured.error();
        }
    }
    if (problem) {
        co_return *problem;
    }
    co_return std::shared_ptr<LoopScanner>();
}

Task<> StepSearch::locateRank() {
    const RankView view = m_past.session().ranks().rank(m_past.rank());
    std::vector<StepMoment> moments(1, {.event = view.place.event});
    co_await m_chosen->locate(moments);
    if (view.phase != RankPhase::Stopped || m_chosen->positionOf(moments.front())) {
        co_return Unit{};
    }
    const seek::Mark mark = co_await m_past.shownMark();
    const RankView now = m_past.session().ranks().rank(m_past.rank());
    if (now.place == view.place) {
        moments.front().mark = mark;
        co_await m_chosen->locate(moments);
        m_shown = ShownPlace{.place = now.place, .line = lineText(now.location), .mark = mark};
    }
    co_return Unit{};
}

Task<> StepSearch::run(LoopChoice choice, StepNeeds needs) {
    while (true) {
        const std::shared_ptr<LoopScanner> before = m_chosen;
        const int corrections = before ? before->corrections() : 0;
        const Status done = co_await attempt(runOnce(choice, needs));
        const bool isCorrected = m_chosen && m_chosen->corrections() > (m_chosen == before ? corrections : 0);
        if (done || !isCorrected) {
            co_return done;
        }
    }
}

Task<> StepSearch::runOnce(LoopChoice choice, StepNeeds needs) {
    const std::optional<PastReach> reach = m_past.reach();
    if (!reach) {
        co_return failure(rankSentence(m_past.rank(), "has no MPI call that a replay can reach"));
    }
    Scanners scanners = m_scanners;
    const bool surveys = needsSurvey(*reach, choice) || (m_isSparse && needs.otherLoops);
    if (surveys) {
        scanners = co_await survey(*reach, choice, needs.otherLoops);
    }
    const Scanners offered = surveys || !m_chosen ? scanners : Scanners(1, m_chosen);
    const bool isPatient = needs.isPatient || needs.allSteps;
    m_chosen = co_await choose(offered, *reach, choice, isPatient);
    m_scanners = scanners;
    m_choice = choice;
    if (surveys) {
        m_surveyed = reach;
    }
    if (needs.otherLoops && m_past.isShort(reach->firstCall, reach->endCall)) {
        for (const std::shared_ptr<LoopScanner>& other : scanners) {
            const QString anyCounter;
            const Status measured = co_await attempt(other->measure(*reach, anyCounter, true));
            if (measured && other->loop().isMeasured && needs.allSteps) {
                co_await attempt(other->scanAll());
            }
        }
    }
    if (chosen() == nullptr) {
        co_return Unit{};
    }
    if (needs.allSteps) {
        co_await m_chosen->scanAll();
    }
    for (const StepNumber number : needs.steps) {
        co_await m_chosen->scanStep(number);
    }
    co_await m_chosen->locate(needs.moments);
    const Status located = co_await attempt(locateRank());
    co_return located || located.error().code != ErrorCode::Cancelled ? Status(Unit{}) : located;
}

} // namespace stopline::replay
