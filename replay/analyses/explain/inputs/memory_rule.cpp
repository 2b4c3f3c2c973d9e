// An allocation fails, or a rank is killed while its memory grows.
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/protocol/input_protocol.h"

#include <csignal>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// No rank of a killed job can go back, but its checkpoints still answer.
template <typename T>
Task<T> askAboutMemory(Inquest& inquest, RankId rank, PastQuery<T> question) {
    if (!inquest.session.run.hasAgent(rank)) {
        co_return failure(rankSentence(rank, "has left no checkpoints, so its memory was not examined"));
    }
    co_await attempt(inquest.beginQueries());
    const Answered<T> answer = co_await inquest.session.queries.answer(rank, question);
    co_return answer.value;
}

/// Adds a fact if the memory has grown, and returns the increase.
Task<std::uint64_t> addFootprints(Inquest& inquest, RankId rank) {
    constexpr std::uint64_t kLeastGrowth = 16 << 20;
    const auto footprints = co_await askAboutMemory(inquest, rank, questions::footprints());
    if (footprints.empty() || footprints.back().allocated < kLeastGrowth) {
        co_return std::uint64_t{0};
    }
    explain::Fact fact{explain::Fact::Kind::Memory,
                       u"The memory of rank %1 over time, in a replay:"_s.arg(rankText(rank))};
    for (const inputs::Footprint& one : footprints) {
        fact.lines << u"event %1: %2 resident"_s.arg(one.event).arg(bytesText(one.resident)) +
                          (one.allocated != 0 ? u", %1 more allocated"_s.arg(bytesText(one.allocated))
                                              : QString());
    }
    inquest.addFact(fact);
    co_return footprints.back().allocated;
}

Task<> addGrowthFinding(Inquest& inquest, RankId rank) {
    const Command start = [&inquest] { return inquest.session.memory->start(memory::Subject::Memory); };
    const Status searched = co_await attempt(inquest.command(start));
    for (const Finding& finding : inquest.session.findings->findings()) { // the fastest growth is the first
        if (finding.kind == FindingKind::MemoryGrowth && finding.ranks.contains(rank)) {
            addFinding(inquest, finding);
            co_return Unit{};
        }
    }
    co_await searched;
    co_return failure(u"it has found no allocation that keeps growing"_s);
}

Task<> blameGrowingAllocation(Inquest& inquest, RankId rank, std::uint64_t growth) {
    inquest.setActivity(u"searching for the growing allocation"_s);
    const Status found = co_await attempt(addGrowthFinding(inquest, rank));
    if (found) {
        co_return Unit{};
    }
    const auto kept = co_await askAboutMemory(inquest, rank, questions::keptBlocks());
    // At that rate, the blocks must account for much of the growth.
    if (kept.stack.empty() || kept.count < 2 || double(kept.bytes) / kept.share < double(growth) / 4) {
        inquest.note(u"No allocation was found whose blocks pile up"_s);
        co_return Unit{};
    }
    Step step = inquest.stepAt(rank, kept.stack.front(), Step::Role::Cause, u"allocation"_s);
    step.callers.emplace();
    for (const seek::Spot& caller : std::span(kept.stack).subspan(1)) {
        step.callers->append(sourceOfPlace(caller));
    }
    inquest
        .addLead(
            u"The memory that rank %1 allocates here piles up. Late in the run, it adds %2 blocks of %3 on average, and does not free them."_s
                .arg(rankText(rank), QString::number(kept.count), bytesText(kept.bytes / kept.count)),
            {}, Blame::Cause)
        .add(step);
    co_return Unit{};
}

/// As a size_t, so that a negative count is the largest.
quint64 sizeIn(const OriginChoice& operand) {
    const QString text = operand.scalar.text();
    return text.startsWith(u'-') ? quint64(text.toLongLong()) : text.toULongLong();
}

/// Follows the size to the statement that has overflowed, or else to the first that multiplies variables.
Task<> followSize(Inquest& inquest, explain::Verdict& verdict, OriginChoice size) {
    constexpr int kMostSearches = 14;
    Trail trail;
    for (int count = 0; count < kMostSearches; ++count) {
        co_await extend(inquest, trail, size);
        const QVector<OriginChoice> operands = trail.values();
        if (operands.isEmpty() || !trail.chain.answer.computation.overflow.empty()) {
            break;
        }
        size = *std::ranges::max_element(operands, {}, sizeIn);
        constexpr quint64 kLargestElement = 64;
        const quint64 result = sizeIn(trail.last);
        if (operands.size() > 1 && trail.chain.kind != u"text" && sizeIn(size) < result / kLargestElement) {
            break;
        }
    }
    if (!trail.values().isEmpty()) {
        const QString deed = trail.end().what;
        co_await nameOperands(inquest, trail);
        trail.chain.links.last().what = u"%1, with %2"_s.arg(deed, trail.operandsText());
    }
    const bool overflows = !trail.chain.answer.computation.overflow.empty();
    const Step request = verdict.steps.takeFirst();
    verdict.claim +=
        overflows ? u" The size comes from an integer overflow here."_s : u" The size comes from here."_s;
    verdict.blame = overflows ? Blame::Cause : Blame::None;
    QVector<OriginLink> links = trail.chain.links;
    links.removeIf([&](const OriginLink& one) {
        return one.placeText() == lineText(request.location) && one.moment != trail.end().moment;
    });
    verdict.addEffects(links);
    verdict.add(request);
    co_return Unit{};
}

Task<> explainFailedAllocation(Inquest& inquest, RankId rank, const inputs::FailedAllocation& failed) {
    const bool isRefused = failed.kind == inputs::FailedAllocation::Kind::Refused;
    const auto bytes = qint64(failed.bytes);
    const QString claim =
        !isRefused
            ? u"Rank %1 asks for more elements than a C++ container or array can have."_s.arg(rankText(rank))
            : u"Rank %1 cannot allocate %2 bytes (%3)."_s.arg(
                  rankText(rank), QString::number(failed.bytes),
                  bytes < 0 ? u"%1 as a signed number"_s.arg(bytes) : bytesText(failed.bytes));
    explain::Verdict& verdict = inquest.addLead(claim, {u"origin EXPRESSION"_s});
    verdict.add(inquest.stepAt(rank, failed.spot, Step::Role::Effect, u"the failed allocation"_s));
    std::uint64_t growth = 0;
    if (isRefused && bytes > 0) {
        growth = co_await addFootprints(inquest, rank);
    }
    if (growth > failed.bytes) { // this request is only the last straw
        verdict.claim += u" It has allocated %1 before."_s.arg(bytesText(growth));
        co_await blameGrowingAllocation(inquest, rank, growth);
        inquest.verdicts.reverse();
    }
    const OriginChoice size = isRefused ? valueAt(rank, failed.moment, failed.size, false, u"the size"_s)
                                        : instructionAt(rank, failed.moment);
    if (inquest.verdicts.size() == 1) {
        co_await followSize(inquest, verdict, size);
    }
    co_return Unit{};
}

Task<> findAllocation(Inquest& inquest, RankId rank, inputs::FailedAllocation& failed) {
    failed = co_await inquest.ask(rank, questions::failedAllocation());
    co_return Unit{};
}

} // namespace

Task<> explainLackOfMemory(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.2;
    const Ending& ending = inquest.ending;
    if (!ending.failed || ending.failed->why == StopWhy::MpiError ||
        Inquest::isScript(ending.failed->location)) {
        co_return Unit{};
    }
    const RankId rank = ending.failed->rank;
    inquest.setActivity(u"looking for a lack of memory"_s);
    if (ending.signal == SIGKILL) {
        const std::uint64_t growth = co_await addFootprints(inquest, rank);
        if (growth != 0) {
            inquest.note(
                u"The kernel and batch systems send SIGKILL when memory runs out, but the sender of this signal is unknown"_s);
            co_await blameGrowingAllocation(inquest, rank, growth);
        }
    } else if (ending.kind == explain::Symptom::Failure) {
        inputs::FailedAllocation failed;
        // The next plan reports a rank that cannot be searched.
        co_await attempt(inquest.within(kShareOfBudget, findAllocation(inquest, rank, failed)));
        if (failed.kind != inputs::FailedAllocation::Kind::None) {
            co_await explainFailedAllocation(inquest, rank, failed);
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
