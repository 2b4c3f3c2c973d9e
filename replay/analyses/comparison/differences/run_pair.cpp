#include "replay/analyses/comparison/differences/run_pair.h"

#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"

#include <algorithm>

namespace stopline::parting {

seek::Answer RunPair::ask(Run run, RankId rank, const seek::Query& query) const {
    seek::Answer answer = m_ask(run, rank, query);
    if (!answer.error.empty()) {
        throw compare::CompareError((run == Run::Good ? "in the good run, " : "") +
                                    replay::rankSentence(rank, answer.error).toStdString());
    }
    return answer;
}

SourceVersions& RunPair::sources() {
    if (!m_sources) {
        const Both<seek::ProgramFiles> files{get(Run::Bad, seek::FilesRequest()),
                                             get(Run::Good, seek::FilesRequest())};
        m_sources.emplace(
            Both<std::vector<std::string>>{files.bad.sources, files.good.sources},
            [this, builtAt = Both<std::int64_t>{files.bad.builtAt, files.good.builtAt}](
                Run run, const std::string& file) { return m_reader(run, file, builtAt[run]); });
    }
    return *m_sources;
}

bool RunPair::isOtherCall(const seek::SourceStack& bad, const seek::SourceStack& good) {
    const auto isInBoth = [this](Run run, const seek::SourceStack& stack) {
        return !stack.empty() && std::ranges::all_of(stack, [&](const seek::SourceFrame& frame) {
            const Statement::State state = sources().at(run, frame.file, frame.line).state;
            return state == Statement::State::Same || state == Statement::State::Edited;
        });
    };
    return !sources().correspond(bad, good) && (isInBoth(Run::Bad, bad) || isInBoth(Run::Good, good));
}

std::optional<Both<std::uint64_t>> RunPair::pairCalls(RankId rank, Both<std::uint64_t> events) {
    chooseRanks({rank, rank});
    m_calls = {events};
    if (events.bad == 0) {
        return std::nullopt;
    }
    Both<seek::CallList> lists;
    for (const Run run : kRuns) {
        lists[run] = get(run, seek::CallsRequest{.call = events[run]});
    }
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> differs;
    std::vector<Both<std::uint64_t>> strays; // the numbers of stacks that differ from their partners
    std::optional<Both<std::uint64_t>> first;
    for (Both<std::size_t> left{lists.bad.events.size(), lists.good.events.size()};
         left.bad-- > 0 && left.good-- > 0;) {
        const Both<std::uint64_t> pair{lists.bad.events[left.bad], lists.good.events[left.good]};
        const Both<std::uint64_t> stack{lists.bad.stackNumbers.at(left.bad),
                                        lists.good.stackNumbers.at(left.good)};
        const auto [known, isNew] = differs.try_emplace({stack.bad, stack.good});
        if (isNew) {
            known->second = isOtherCall(lists.bad.stacks.at(stack.bad), lists.good.stacks.at(stack.good));
        }
        if (known->second && !m_sameCalls) {
            break;
        }
        if (known->second) {
            first = pair;
            strays.push_back(stack);
        }
        m_calls.push_back(pair);
    }
    std::ranges::reverse(m_calls);
    // A rank that reacts to the arrival of messages makes the same calls in another order.
    std::map<std::uint64_t, int> surplus;
    for (const Both<std::uint64_t>& stray : strays) {
        ++surplus[stray.bad];
    }
    for (const Both<std::uint64_t>& stray : strays) {
        const auto partner = std::ranges::find_if(surplus, [&](const auto& one) {
            return one.second > 0 &&
                   sources().correspond(lists.bad.stacks[one.first], lists.good.stacks[stray.good]);
        });
        if (partner == surplus.end()) {
            return first;
        }
        --partner->second;
    }
    return std::nullopt;
}

std::optional<std::uint64_t> RunPair::eventLike(Run run, std::uint64_t event) const {
    const auto later =
        std::ranges::upper_bound(m_calls, event, {}, [run](const auto& pair) { return pair[run]; });
    if (m_calls.empty() || (later == m_calls.begin() && !m_sameCalls)) {
        return std::nullopt;
    }
    // The stretch before a call belongs to that call, whatever waits lie before it.
    const bool precedes = later != m_calls.end() && (later == m_calls.begin() || (*later)[run] == event + 1);
    const Both<std::uint64_t>& anchor = precedes ? *later : *std::prev(later);
    const std::uint64_t sum = anchor[otherThan(run)] + event;
    return sum >= anchor[run] ? std::optional(sum - anchor[run]) : std::nullopt;
}

} // namespace stopline::parting
