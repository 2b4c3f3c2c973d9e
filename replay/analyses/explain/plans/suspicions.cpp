#include "replay/analyses/explain/plans/suspicions.h"

#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/inquest/callers.h"
#include "replay/analyses/explain/inquest/dependence_graph.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/analyses/session/api/memory_coverage.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

auto sideAt(const Finding& finding, const SourceLocation& place) {
    return std::ranges::find_if(finding.sides, [&place](const FindingSide& side) {
        return place.known() && side.source.line == place.line &&
               QDir::cleanPath(side.source.file) == QDir::cleanPath(place.file);
    });
}

/// The statements between a finding and the symptom, if values lead from one to the other; otherwise null.
const dependences::Path* pathToSymptom(const Inquest& inquest, const Finding& finding) {
    const dependences::Path* best = nullptr;
    for (const FindingSide& side : finding.sides) {
        const auto* node =
            inquest.graph ? inquest.graph->nodeAt({side.source.file, side.source.line, {}, {}}) : nullptr;
        if (node != nullptr && node->path.kind == dependences::Kind::Value &&
            (best == nullptr || node->path.isBetterThan(*best))) {
            best = &node->path;
        }
    }
    return best;
}

/// The finding lies on the way to the symptom: at a step of the first lead, or in the failed stack.
bool isTiedToSymptom(const Inquest& inquest, const Finding& finding) {
    const auto hasSideAt = [&finding](const SourceLocation& place) {
        return sideAt(finding, place) != finding.sides.end();
    };
    return std::ranges::any_of(inquest.failedStack(), hasSideAt) ||
           (!inquest.verdicts.empty() && inquest.verdicts.front().reachesSymptom &&
            std::ranges::any_of(inquest.verdicts.front().steps, hasSideAt, &Step::location));
}

/// Passing an unset value on is harmless, so the use at the failed line goes first.
Finding withFailedUseFirst(const Inquest& inquest, Finding finding) {
    const auto index = sideAt(finding, inquest.failedStack().value(0)) - finding.sides.cbegin();
    if (finding.kind == FindingKind::UninitialisedValue && index < std::ssize(finding.sides)) {
        std::iter_swap(finding.sides.begin(), finding.sides.begin() + index);
    }
    return finding;
}

bool damagesMemory(const Finding& finding) {
    return finding.kind >= FindingKind::HeapOverrun && finding.kind <= FindingKind::InvalidFree;
}

/// The finding is a write to heap memory that the failed rank does not own.
bool damagesHeapOfFailedRank(const Inquest& inquest, const Finding& finding) {
    if (!inquest.ending.failed || finding.sides.empty() || finding.sides.front().sighting.empty()) {
        return false;
    }
    const auto isDamage = [&finding](const memory::Problem& problem) {
        return problem.damagesHeap() && problem.sighting == finding.sides.front().sighting;
    };
    // A finding of several ranks has the sighting of only one.
    return finding.ranks.contains(inquest.ending.failed->rank) &&
           std::ranges::any_of(inquest.session.memory->ranks(), [&isDamage](const RankMemory& one) {
               return std::ranges::any_of(one.problems, isDamage);
           });
}

QString commandOfFinding(const Finding& finding) {
    if (finding.kind == FindingKind::DataRace) {
        return u"check-threads"_s;
    }
    const bool needsReplay =
        finding.kind <= FindingKind::UninitialisedValue || finding.kind == FindingKind::MemoryGrowth;
    return needsReplay ? u"check-memory"_s : u"findings"_s;
}

Coverage coverageOfMemorySearch(const Inquest& inquest, const Status& status) {
    if (!status) {
        return Coverage::none(Coverage::Limit::Unfinished, status.error().text);
    }
    return coverageOfCheck(inquest.session.memory->ranks(), inquest.history());
}

Task<> searchSubject(Inquest& inquest, memory::Subject subject, bool hasCrashed) {
    constexpr std::size_t kMostFindings = 2;
    const bool races = subject == memory::Subject::Threads;
    const QString noun = races ? u"data races"_s : u"memory errors"_s;
    inquest.setActivity(u"searching for "_s + noun);
    const QString allocator = inquest.failedAllocator;
    const auto hasMisledAllocator = [&](const Finding& one) {
        return !allocator.isEmpty() && damagesHeapOfFailedRank(inquest, one);
    };
    const auto isOnTheWay = [&](const Finding& one) {
        return isTiedToSymptom(inquest, one) || hasMisledAllocator(one);
    };
    inquest.endQueries();
    const Status possible = failureIfAny(inquest.session.searches.whyNotSearch());
    co_await possible;
    // The search ends before the budget does, so that its findings so far count.
    const QObject scope;
    QTimer::singleShot(
        int(double(inquest.deadline.remainingTime()) * (races ? 0.5 : 0.9)), &scope,
        [&inquest] { inquest.session.queries.abortSearch(u"its part of the time budget is used up"_s); });
    const Command start = [&] { return inquest.session.memory->start(subject); };
    const Status status = co_await attempt(inquest.command(start));

    std::vector<Finding> found = inquest.session.findings->findings();
    std::erase_if(found, [races](const Finding& one) {
        return one.kind > FindingKind::UninitialisedValue || (one.kind == FindingKind::DataRace) != races ||
               one.level == FindingLevel::Note;
    });
    if (!std::ranges::all_of(found, isOnTheWay)) {
        co_await DependenceGraph::ofSymptom(inquest);
    }
    const auto others = std::ranges::stable_partition(found, isOnTheWay);
    std::ranges::stable_sort(others, {}, [&inquest](const Finding& one) {
        const dependences::Path* path = pathToSymptom(inquest, one);
        return path != nullptr ? path->distance : INT_MAX;
    });
    const auto firstLead = inquest.verdicts.begin();
    for (std::size_t i = 0; i < std::min(found.size(), kMostFindings); ++i) {
        const bool isTied = i < found.size() - others.size();
        if (isTied && inquest.keepsFirstLead && found[i].kind == FindingKind::UninitialisedValue) {
            continue;
        }
        explain::Verdict& verdict = addFinding(inquest, withFailedUseFirst(inquest, found[i]), isTied);
        if (hasMisledAllocator(found[i])) {
            verdict.claim +=
                u" The rank then fails inside %1, which keeps its records beside the blocks and in freed ones."_s
                    .arg(allocator);
        }
        const bool reaches = pathToSymptom(inquest, found[i]) != nullptr;
        if (!isTied && reaches) { // but the graph folds a line's executions
            verdict.reachesSymptom = true;
            verdict.claim =
                found[i].text +
                u" Values of that statement reach the symptom, but no experiment shows that this matters."_s;
        }
        const bool mayFollow = inquest.keepsFirstLead && (isTied || !damagesMemory(found[i]));
        // A comparison of replays cannot be trusted behind a race.
        const bool spoilsChain = races && reaches && inquest.result.kind == explain::Symptom::Difference;
        if (!mayFollow && (isTied || spoilsChain || (hasCrashed && damagesMemory(found[i])))) {
            inquest.verdicts.splice(firstLead, inquest.verdicts, std::prev(inquest.verdicts.end()));
        }
    }
    const QString command = races ? u"`check --threads`"_s : u"`check --memory`"_s;
    if (found.empty()) {
        inquest.ruleOut(u"the %1 that %2 finds"_s.arg(noun, command),
                        coverageOfMemorySearch(inquest, status));
    } else if (!status) {
        inquest.note(u"The search for %1 is incomplete: %2"_s.arg(noun, status.error().text));
    } else if (found.size() > kMostFindings) {
        inquest.note(u"There are more %1; %2 lists them"_s.arg(noun, command));
    }
    co_return Unit{};
}

} // namespace

bool isDisagreement(const Finding& finding) {
    return finding.kind == FindingKind::NearMatch ||
           (finding.kind >= FindingKind::TypeMismatch && finding.kind <= FindingKind::CollectiveMismatch);
}

explain::Verdict& addFinding(Inquest& inquest, const Finding& finding, bool isTied) {
    constexpr std::size_t kMostSides = 3;
    const qsizetype blamed = finding.sides.size() > 1 && isDisagreement(finding) ? 2 : 1;
    const QStringList commands{commandOfFinding(finding)};
    explain::Verdict& verdict =
        isTied ? inquest.addLead(finding.text, commands, blamed > 1 ? Blame::Either : Blame::Cause)
               : inquest.addObservation(finding.text, commands);
    verdict.finding = finding.text;
    for (const FindingSide& side :
         std::span(finding.sides).first(std::min(finding.sides.size(), kMostSides))) {
        verdict.add(
            inquest.stepAt(side, verdict.steps.size() < blamed ? Step::Role::Cause : Step::Role::Input));
    }
    return verdict;
}

Task<> searchCorruption(Inquest& inquest, bool hasCrashed) {
    co_await nameInputsOfLead(inquest);
    co_await nameCallers(inquest); // these searches can take the rest of the budget
    if (inquest.result.kind == explain::Symptom::Failure &&
        (inquest.verdicts.empty() ||
         (inquest.verdicts.front().blame == Blame::None && !inquest.verdicts.front().plot))) {
        const DependenceGraph* graph = co_await DependenceGraph::ofSymptom(inquest);
        const auto verdict = graph->abnormality(u"The failure"_s);
        const auto isShown = [&verdict](const Step& one) {
            return one.role == Step::Role::Cause &&
                   lineText(one.location) == lineText(verdict->steps.value(0).location);
        };
        if (verdict &&
            (inquest.verdicts.empty() || std::ranges::none_of(inquest.verdicts.front().steps, isShown))) {
            inquest.verdicts.insert(
                verdict->reachesSymptom ? inquest.verdicts.begin() : inquest.verdicts.end(), *verdict);
        }
    }
    if (inquest.sawThreads) {
        co_await searchSubject(inquest, memory::Subject::Threads, hasCrashed);
    }
    co_return co_await searchSubject(inquest, memory::Subject::Memory, hasCrashed);
}

Task<> testSkippedAssignments(Inquest& inquest, const Trail& trail, const Cure& cure, const Step& use) {
    const OriginLink& end = trail.end();
    if (!trail.values().isEmpty() || end.kind > seek::Link::Kind::Initial ||
        end.kind == seek::Link::Kind::Computed) {
        co_return Unit{};
    }
    inquest.setActivity(u"looking for a skipped assignment"_s);
    const auto question = questions::skippedStores(trail.changeOfStore({}), seek::Mark{trail.readIn});
    const Result<std::vector<SkippedStore>> found = co_await attempt(inquest.ask(end.rank, question));
    const std::vector<SkippedStore> skipped = found ? found.value() : std::vector<SkippedStore>();
    std::vector<std::pair<std::size_t, QString>> cures;
    for (std::size_t i = 0; i < skipped.size(); ++i) {
        experiment::Request request = cure.request;
        request.change = {experiment::Change::Kind::Branch, skipped[i].branch.moment};
        const experiment::Trial trial = co_await inquest.test(end.rank, request);
        if (const QString success = cure.judge(trial); !success.isEmpty()) {
            cures.emplace_back(i, success);
        }
    }
    cures.resize(std::min<std::size_t>(cures.size(), 2));
    for (const auto& [i, success] : cures) {
        const QString store = lineText(sourceOfPlace(skipped[i].store));
        // The experiment cannot tell whether the assignment or the use was meant to be skipped.
        explain::Verdict verdict{
            .claim =
                u"These places disagree: the branch skips the assignment at %1, and the other place uses the value, which is still %2."_s
                    .arg(store, end.value),
            .evidence =
                u"In a replay that makes the assignment, rank %1 %2."_s.arg(rankText(end.rank), success),
            .blame = Blame::Either,
            .commands = {u"why %1 rank %2"_s.arg(store, rankText(end.rank))}};
        co_await blameBranch(inquest, verdict, end.rank, skipped[i].branch.moment, 1);
        verdict.add(use);
        inquest.verdicts.push_front(verdict);
    }
    co_return Unit{};
}

} // namespace stopline::replay
