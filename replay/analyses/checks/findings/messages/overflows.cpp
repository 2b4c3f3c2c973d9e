#include "replay/analyses/checks/findings/messages/overflows.h"

#include "replay/model/recording/check_records.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

__extension__ using WideSum = __int128;

/// The large elements of one reduction.
struct LoggedSum {
    std::map<RankId, std::map<std::int64_t, std::int64_t>> summands; ///< by rank and index
    std::map<std::int64_t, std::int64_t> result;
};

QString wideText(WideSum number) {
    const auto digit = int(number % 10);
    const QString sign = number < 0 ? u"-"_s : QString();
    const QString leading = number / 10 != 0 ? wideText(number / 10) : sign;
    return leading + QString::number(std::abs(digit));
}

/// The sum of an element if it certainly overflows, and whether that sum is exact.
std::optional<std::pair<WideSum, bool>> overflowOf(const LoggedSum& logged, std::int64_t index,
                                                   std::size_t ranks, WideSum maximum) {
    WideSum sum = 0;
    std::size_t small = ranks;
    for (const auto& [rank, values] : logged.summands) {
        if (values.contains(index)) {
            sum += values.at(index);
            --small;
        } else if (values.size() >= trace::kMostSummands && index > values.rbegin()->first) {
            return std::nullopt;
        }
    }
    WideSum doubt = WideSum(small) * (maximum / (trace::kSummandShare * WideSum(ranks)));
    // The result has the low bits of the sum, which settles the doubt.
    const WideSum period = 2 * (maximum + 1);
    if (const auto result = logged.result.find(index); result != logged.result.end()) {
        const WideSum rest = ((result->second - sum + doubt) % period + period) % period - doubt;
        sum += rest <= doubt ? rest : 0;
        doubt = rest <= doubt ? 0 : doubt;
    }
    const bool overflows = sum - doubt > maximum || sum + doubt < -maximum - 1;
    return overflows ? std::optional(std::pair(sum, doubt == 0)) : std::nullopt;
}

void examineSum(const Evidence& evidence, const std::vector<CheckResults>& results,
                const Collective& collective, LoggedSum& logged, FindingList& findings) {
    for (const MaybeCall call : collective.arrived) {
        const auto limit =
            call ? results[std::size_t(call->rank.value())].notes(trace::CheckRecord::Kind::Limit)
                 : std::span<const CheckResults::Note>();
        if (!call ||
            (!limit.empty() && limit.front().call.event < evidence.timeline.call(*call).begin.value())) {
            return;
        }
    }
    const CallRef call = *collective.arrived[0];
    const CheckResults::Types& types = results[std::size_t(call.rank.value())].typesOf(call);
    const trace::TypeSignature::Run element = (types.sent.length > 0 ? types.sent : types.received).runs[0];
    if (collective.mismatch || element.bytes == 0 || element.bytes > sizeof(std::int64_t) ||
        !evidence.timeline.comm(call.rank, evidence.arguments(call).comm).remote.empty()) {
        return;
    }
    if (evidence.nameOf(call).contains(u"exscan", Qt::CaseInsensitive)) {
        logged.summands.erase(collective.members.back());
    }
    std::set<std::int64_t> indices;
    for (const auto& [rank, values] : logged.summands) {
        std::ranges::transform(values, std::inserter(indices, indices.end()),
                               [](const auto& one) { return one.first; });
    }
    const WideSum maximum = (WideSum{1} << (8 * element.bytes - 1)) - 1;
    for (const std::int64_t index : indices) {
        if (const auto sum = overflowOf(logged, index, collective.members.size(), maximum)) {
            FindingSide side = evidence.side(call);
            side.ranks = {collective.members.begin(), collective.members.end()};
            findings.add(
                FindingKind::IntegerOverflow,
                u"The MPI_SUM of %1 overflows: element %2 adds up to %3, but the limit of %4 is %5."_s.arg(
                    evidence.nameOf(call), QString::number(index),
                    (sum->second ? QString() : u"about "_s) + wideText(sum->first), basicTypeName(element),
                    wideText(sum->first > 0 ? maximum : -maximum - 1)),
                {side});
            return;
        }
    }
}

} // namespace

void findOverflows(const Evidence& evidence, const std::vector<CheckResults>& results,
                   FindingList& findings) {
    const Timeline& timeline = evidence.timeline;
    std::map<CollectiveIndex, LoggedSum> sums;
    for (const CheckResults& rank : results) {
        for (const CheckResults::Note& note : rank.notes(trace::CheckRecord::Kind::Summands)) {
            const MaybeCall call = rank.callOf(note.call);
            const auto index = call ? timeline.collectiveOf(*call) : std::nullopt;
            // Only the last member of a scan gets the whole sum.
            if (!index || (note.count != 0 && evidence.nameOf(*call).contains(u"Scan") &&
                           call->rank != timeline.collectives()[index->value()].members.back())) {
                continue;
            }
            const std::vector<std::int64_t> numbers = numbersOf(note.text);
            for (std::size_t i = 0; i + 1 < numbers.size(); i += 2) {
                (note.count != 0 ? sums[*index].result : sums[*index].summands[call->rank])[numbers[i]] =
                    numbers[i + 1];
            }
        }
    }
    for (auto& [index, logged] : sums) {
        examineSum(evidence, results, timeline.collectives()[index.value()], logged, findings);
    }
}

} // namespace stopline::replay
