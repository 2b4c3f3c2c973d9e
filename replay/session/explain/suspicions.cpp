#include "replay/session/explain/suspicions.h"

#include "replay/session/api/memory_api.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

bool touchesLead(const Inquest& inquest, const Finding& finding) {
    return !inquest.verdicts.empty() &&
           std::ranges::any_of(inquest.verdicts.front().steps, [&](const Step& step) {
               return std::ranges::any_of(finding.sides, [&](const FindingSide& side) {
                   return side.source.line == step.location.line && side.source.file == step.location.file;
               });
           });
}

Task<> searchSubject(Inquest& inquest, memory::Subject subject, bool areLikely) {
    constexpr std::size_t kMostFindings = 2;
    const bool races = subject == memory::Subject::Threads;
    const QString noun = races ? u"data races"_s : u"memory errors"_s;
    inquest.setActivity(u"searching for "_s + noun);
    inquest.endQueries();
    // The search ends before the budget does, so that its findings so far count.
    const QObject scope;
    QTimer::singleShot(
        int(double(inquest.deadline.remainingTime()) * (races ? 0.5 : 0.9)), &scope,
        [&inquest] { inquest.searches.operation().abort(u"its part of the time budget is used up"_s); });
    Task<> search = inquest.await(inquest.session.memory.start(subject));
    const Status status = co_await attempt(std::move(search));

    std::vector<Finding> found = inquest.session.findings.findings();
    std::erase_if(found, [races](const Finding& one) {
        return one.kind > FindingKind::UninitialisedValue || (one.kind == FindingKind::DataRace) != races ||
               one.level == FindingLevel::Note;
    });
    const auto others =
        std::ranges::stable_partition(found, std::bind_front(touchesLead, std::cref(inquest)));
    const auto firstLead = inquest.verdicts.begin();
    for (std::size_t i = 0; i < std::min(found.size(), kMostFindings); ++i) {
        addFinding(inquest, found[i]);
        if (areLikely || i < found.size() - others.size()) {
            inquest.verdicts.splice(firstLead, inquest.verdicts, std::prev(inquest.verdicts.end()));
        }
    }
    const std::vector<RankMemory>& ranks = inquest.session.memory.ranks();
    const QString command = races ? u"`check --threads`"_s : u"`check --memory`"_s;
    if (!status) {
        inquest.note(u"The search for %1 is incomplete: %2"_s.arg(noun, status.error().text));
    } else if (found.size() > kMostFindings) {
        inquest.note(u"There are more %1; %2 lists them"_s.arg(noun, command));
    } else if (!std::ranges::all_of(
                   ranks, [](const RankMemory& one) { return one.summary && one.summary->complete; })) {
        inquest.note(memoryCoverageText(ranks));
    } else if (found.empty()) {
        inquest.result.ruledOut << u"The %1 that %2 finds."_s.arg(noun, command);
        for (const RankMemory& one : ranks) {
            if (one.summary && (one.summary->firstEvent != 0 || !one.summary->gaps.empty())) {
                inquest.note(u"The search for %1 has gaps on rank %2; %3 lists them"_s.arg(
                    noun, rankText(one.rank), command));
                break;
            }
        }
    }
    co_return Unit{};
}

} // namespace

explain::Verdict& addFinding(Inquest& inquest, const Finding& finding) {
    constexpr std::size_t kMostSides = 3;
    explain::Verdict& verdict = inquest.addLead(finding.text);
    for (const FindingSide& side :
         std::span(finding.sides).first(std::min(finding.sides.size(), kMostSides))) {
        verdict.add(inquest.stepAt(side, verdict.steps.isEmpty() ? Step::Role::Cause : Step::Role::Input));
    }
    return verdict;
}

Task<> searchCorruption(Inquest& inquest, bool areLikely) {
    if (inquest.sawThreads) {
        co_await searchSubject(inquest, memory::Subject::Threads, areLikely);
    }
    co_return co_await searchSubject(inquest, memory::Subject::Memory, areLikely);
}

Task<> testSkippedAssignments(Inquest& inquest, const Trail& trail, const Cure& cure,
                              const explain::Verdict& lead) {
    const OriginLink& end = trail.end();
    if (!trail.values().isEmpty() || end.kind > seek::Link::Kind::Initial ||
        end.kind == seek::Link::Kind::Computed) {
        co_return Unit{};
    }
    inquest.setActivity(u"looking for a skipped assignment"_s);
    const seek::Query query = experiment::Request{experiment::Request::Kind::SkippedStores,
                                                  trail.changeOfStore({}),
                                                  {seek::Mark{trail.readIn}}}
                                  .query();
    const Result<seek::Answer> answer = co_await attempt(inquest.ask(end.rank, query));
    const std::vector<seek::Link> links = answer ? answer.value().links : std::vector<seek::Link>();
    std::vector<std::pair<std::size_t, QString>> cures;
    for (std::size_t i = 0; i + 1 < links.size(); i += 2) {
        experiment::Request request = cure.request;
        request.change = {experiment::Change::Kind::Branch, links[i].spot.moment};
        const experiment::Trial trial = co_await inquest.test(end.rank, request);
        if (const QString success = cure.judge(trial); !success.isEmpty()) {
            cures.emplace_back(i, success);
        }
    }
    // If several assignments would do, as in the cases of a selection, the intended one is not known.
    const bool isOnly = cures.size() == 1;
    cures.resize(std::min<std::size_t>(cures.size(), 2));
    for (const auto& [i, success] : cures) {
        const QString store = lineText(inquest.stepAt(end.rank, links[i + 1].spot, {}, {}).location);
        explain::Verdict verdict{
            u"This branch skips the assignment at %1, so the value stays %2."_s.arg(store, end.value)};
        co_await blameBranch(inquest, verdict, end.rank, links[i].spot.moment, 1);
        if (isOnly) {
            verdict.experiment =
                u"In a replay that makes the assignment, rank %1 %2."_s.arg(rankText(end.rank), success);
            for (Step step : lead.steps) {
                step.role = Step::Role::Effect;
                verdict.steps << step;
            }
        }
        inquest.verdicts.push_front(verdict);
    }
    co_return Unit{};
}

} // namespace stopline::replay
