#include "replay/analyses/checks/findings/memory/memory_growth.h"

#include "replay/analyses/checks/findings/memory/memory_place.h"
#include "replay/model/describe/words.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Of the blocks of one allocation stack on one rank.
struct Growth {
    double rate = 0;         ///< bytes per step
    bool inLoop = false;     ///< a step is an iteration, and otherwise an MPI call
    std::uint64_t total = 0; ///< the increase in bytes
    std::uint64_t bytes = 0; ///< in use at the end, as the next one
    std::uint64_t blocks = 0;
    FindingSide side = {};
    QString variable = {};

    /// Such as the history of a residual.
    [[nodiscard]] bool isTrifle() const {
        constexpr std::uint64_t kAlwaysMatters = 1 << 20;
        constexpr std::uint64_t kNeverMatters = 32 << 10;
        constexpr double kSlowestRate = 256;
        return total < kNeverMatters || (total < kAlwaysMatters && rate < kSlowestRate);
    }
};
using GrowthByRank = std::map<RankId, Growth>;

Growth measureGrowth(const std::vector<memory::Sample>& all, const std::optional<MainLoop>& loop) {
    std::vector<memory::Sample> inside;
    if (loop && loop->iterations > 1 && loop->last > loop->first) {
        std::ranges::copy_if(all, std::back_inserter(inside), [&loop](const memory::Sample& one) {
            return one.event >= loop->first && one.event <= loop->last;
        });
    }
    Growth growth;
    growth.inLoop = inside.size() > 1 && 2 * inside.size() >= all.size();
    const std::vector<memory::Sample>& samples = growth.inLoop ? inside : all;
    if (samples.empty() || samples.back().event <= samples.front().event ||
        samples.back().bytes <= samples.front().bytes) {
        return {};
    }
    const double eventsPerStep =
        growth.inLoop ? double(loop->last - loop->first) / double(loop->iterations - 1) : 2;
    double steps = double(samples.back().event - samples.front().event) / eventsPerStep;
    // Samples lie anywhere in their iterations. A whole number of blocks per step corrects that.
    const double blocks = double(samples.back().blocks) - double(samples.front().blocks);
    if (const double perStep = std::round(blocks / steps);
        perStep >= 1 && std::abs(blocks / perStep - steps) <= 1) {
        steps = blocks / perStep;
    }
    growth.rate = double(samples.back().bytes - samples.front().bytes) / steps;
    growth.total = all.back().bytes - std::min(all.back().bytes, all.front().bytes);
    growth.bytes = all.back().bytes;
    growth.blocks = all.back().blocks;
    return growth;
}

QString growthRateText(double rate) {
    return rate < 1 ? u"less than 1 B"_s : bytesText(std::uint64_t(std::llround(rate)));
}

/// Compares with the median of the ranks that were searched to their end. Those without growth count as 0.
QString outliersText(const GrowthByRank& growths, std::span<const RankMemory> ranks) {
    std::vector<double> rates;
    for (const RankMemory& rank : ranks) {
        if (const auto found = growths.find(rank.rank); found != growths.end()) {
            rates.push_back(found->second.rate);
        } else if (rank.summary && rank.summary->complete) {
            rates.push_back(0);
        }
    }
    std::ranges::sort(rates);
    const double median = rates[(rates.size() - 1) / 2];
    QVector<RankId> outliers;
    for (const auto& [rank, growth] : growths) {
        if (growth.rate > 2 * median && !growth.isTrifle()) {
            outliers << rank;
        }
    }
    if (outliers.isEmpty()) {
        return {};
    }
    return u" R%1 %2 out: %3."_s.arg(ranksPhrase(outliers).mid(1),
                                     outliers.size() == 1 ? u"stands"_s : u"stand"_s,
                                     median > 0 ? u"the median of all ranks is "_s + growthRateText(median)
                                                : u"at least half of the ranks have no such growth"_s);
}

Finding growthFinding(RankId rank, const GrowthByRank& growths, std::span<const RankMemory> ranks) {
    const Growth& growth = growths.at(rank);
    FindingSide side = growth.side;
    side.action = u"allocation"_s;
    const QString text =
        u"The memory that rank %1 allocates here%2 grows by %3 per %4, to %5 in %6 %7."_s.arg(
            rankText(rank), growth.variable.isEmpty() ? QString() : u" for `%1`"_s.arg(growth.variable),
            growthRateText(growth.rate), growth.inLoop ? u"iteration"_s : u"MPI call"_s,
            bytesText(growth.bytes), QString::number(growth.blocks),
            growth.blocks == 1 ? u"block"_s : u"blocks"_s);
    Finding finding =
        FindingList().add(FindingKind::MemoryGrowth, text + outliersText(growths, ranks), {side});
    finding.ranks.clear();
    for (const auto& [other, own] : growths) {
        if (!own.isTrifle()) {
            finding.ranks << other;
        }
    }
    return finding;
}

} // namespace

std::vector<Finding> growthFindings(const Evidence& evidence, std::span<const RankMemory> ranks) {
    // By whole stacks, because many programs allocate everything in one function.
    std::map<QStringList, GrowthByRank> byStack;
    for (const RankMemory& rank : ranks) {
        for (const memory::Problem& problem : rank.problems) {
            const Growth growth = problem.kind == memory::Problem::Kind::Growth
                                      ? measureGrowth(problem.samples, rank.loop)
                                      : Growth();
            if (growth.total == 0) {
                continue;
            }
            const MemoryPlace allocation(evidence, rank.rank, problem.block.allocation);
            QStringList key;
            std::ranges::transform(allocation.side.stack, std::back_inserter(key), &FindingSource::key);
            Growth& sum = byStack[key][rank.rank]; // an unrolled loop has several stacks for one line
            sum = {sum.rate + growth.rate,
                   growth.inLoop,
                   sum.total + growth.total,
                   sum.bytes + growth.bytes,
                   sum.blocks + growth.blocks,
                   allocation.side,
                   blockVariable(problem.block, allocation)};
        }
    }
    std::multimap<double, Finding, std::greater<>> byRate;
    for (const auto& [key, growths] : byStack) {
        const auto fastest = std::ranges::max_element(
            growths, {}, [](const auto& one) { return std::pair(!one.second.isTrifle(), one.second.rate); });
        if (!fastest->second.isTrifle()) {
            byRate.emplace(fastest->second.rate, growthFinding(fastest->first, growths, ranks));
        }
    }
    std::vector<Finding> findings;
    for (auto& [rate, finding] : byRate) {
        findings.push_back(std::move(finding));
    }
    return findings;
}

} // namespace stopline::replay
