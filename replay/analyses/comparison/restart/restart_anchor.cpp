#include "replay/analyses/comparison/restart/restart_anchor.h"

#include "replay/analyses/comparison/options.h"
#include "tracelib/format/logs/data_log.h"

#include <cmath>
#include <cstring>

namespace stopline::compare {

using namespace Qt::StringLiterals;

namespace {

/// Most calls that the good run repeats are further on there than in the bad run.
bool skipsIterations(const SequencePair& runs, const SequenceMatch& match) {
    std::vector<std::size_t> inGood = runs.tokenCounts(runs.good);
    int balance = 0;
    for (const CallPair pair : match.pairs) {
        const SequencedCall& bad = runs.bad.calls[pair.bad];
        if (std::exchange(inGood[bad.token], 0) > 1) {
            balance += runs.good.calls[pair.good].call.iteration > bad.call.iteration ? 1 : -1;
        }
    }
    return balance > 0;
}

/// Timers agree by chance. The evidence must be stronger if the bad run lacks none of these calls.
bool isBeyondChance(const SequencePair& runs, const SequenceMatch& match,
                    const std::vector<CallPair>& votes) {
    constexpr std::size_t kManyVotes = 4;
    constexpr std::uint64_t kManyBytes = 256;
    const auto inGood = runs.tokenCounts(runs.good);
    const auto inBad = runs.tokenCounts(runs.bad);
    std::vector<std::size_t> calls(runs.tokens);
    std::vector<std::size_t> equal(runs.tokens);
    std::size_t weight = 0;
    for (const CallPair pair : match.pairs) {
        const SequencedCall& call = runs.bad.calls[pair.bad];
        ++calls[call.token];
        // A restart agrees from its first iterations on, so scattered votes do not count.
        if (std::ranges::binary_search(votes, pair) &&
            ++equal[call.token] * kManyVotes >= calls[call.token]) {
            const std::size_t own = call.received.bytes >= kManyBytes ? 2 : 1;
            weight += inGood[call.token] > inBad[call.token] ? 2 * own : own;
        }
    }
    return weight >= kManyVotes;
}

bool shareAPair(const SequenceMatch& one, const SequenceMatch& other) {
    return std::ranges::any_of(
        one.pairs, [&other](CallPair pair) { return std::ranges::binary_search(other.pairs, pair); });
}

/// The match that has the most votes. Each vote is a pair of calls that seem to correspond.
std::optional<RestartAnchor> electAnchor(const SequencePair& runs, std::vector<CallPair> votes,
                                         RestartBasis basis) {
    constexpr std::size_t kMostCandidates = 24;
    std::ranges::sort(votes);
    std::map<std::size_t, std::pair<std::size_t, CallPair>> byOffset; // with the first of its votes
    for (const CallPair vote : votes) {
        ++byOffset.try_emplace(vote.good - vote.bad, 0, vote).first->second.first;
    }
    std::vector<std::pair<std::size_t, CallPair>> candidates;
    std::ranges::transform(byOffset, std::back_inserter(candidates),
                           [](const auto& one) { return one.second; });
    std::ranges::sort(candidates, std::greater());
    candidates.resize(std::min(candidates.size(), kMostCandidates));
    std::vector<SequenceMatch> best;
    std::ptrdiff_t most = 1;
    for (const auto& [count, first] : candidates) {
        SequenceMatch match = matchSequences(runs, first);
        const auto score = std::ranges::count_if(
            votes, [&match](CallPair vote) { return std::ranges::binary_search(match.pairs, vote); });
        if (score >= most && skipsIterations(runs, match) &&
            (basis != RestartBasis::EqualData || isBeyondChance(runs, match, votes))) {
            best.resize(std::exchange(most, score) == score ? best.size() : 0);
            best.push_back(std::move(match));
        }
    }
    if (best.empty()) {
        return std::nullopt;
    }
    // Of equally good ones, that which leads both runs to their end is the most likely.
    const auto chosen = std::ranges::max_element(best, {}, [&runs](const SequenceMatch& match) {
        return std::pair(match.rest == CallPair{runs.bad.calls.size(), runs.good.calls.size()},
                         match.pairs.size());
    });
    const bool ambiguous = std::ranges::any_of(
        best, [&chosen](const SequenceMatch& other) { return !shareAPair(other, *chosen); });
    return RestartAnchor{std::move(*chosen), basis, ambiguous};
}

/// The start of a call's received data, read as doubles. Floats and integers keep their order that way.
std::vector<double> leadingValues(const CallSequence& run, const SequencedCall& call) {
    constexpr std::uint64_t kMostBytes = 4096;
    const std::string bytes = run.reader->source().read(trace::kContentStream, call.received.position,
                                                        std::min(call.received.bytes, kMostBytes));
    std::vector<double> values(bytes.size() / sizeof(double));
    if (!values.empty()) {
        std::memcpy(values.data(), bytes.data(), values.size() * sizeof(double));
    }
    return values;
}

/// The mean relative difference, from 0 to 1.
double meanDistance(const std::vector<double>& one, const std::vector<double>& other) {
    double sum = 0;
    for (std::size_t i = 0; i < std::min(one.size(), other.size()); ++i) {
        const double relative = std::abs(one[i] - other[i]) / (std::abs(one[i]) + std::abs(other[i]));
        if (one[i] != other[i]) {
            sum += std::isnan(relative) ? 1 : relative;
        }
    }
    return one.size() == other.size() && !one.empty() ? sum / double(one.size()) : 1;
}

/// An early call of the bad run, and how near the good run's calls with its token are.
struct DataSample {
    std::size_t index = 0;
    std::vector<double> values;
    std::size_t nearest = 0;
    double least = 1;
    double secondLeast = 1;
    double fromStart = 1; ///< at the same iteration, counted from the start
    double fromEnd = 1;
};

} // namespace

std::optional<RestartAnchor> anchorByEqualData(const SequencePair& runs) {
    constexpr std::ptrdiff_t kMostRepeats = 4;
    constexpr std::size_t kMostVotes = 4096;
    std::vector<std::tuple<std::uint64_t, std::uint32_t, std::size_t>> data; // hash, token and index
    for (std::size_t i = 0; i < runs.good.calls.size(); ++i) {
        const SequencedCall& call = runs.good.calls[i];
        for (const std::uint64_t hash :
             {call.sent, call.received.hash != call.sent ? call.received.hash : 0}) {
            if (hash != 0 && call.telling) {
                data.emplace_back(hash, call.token, i);
            }
        }
    }
    std::ranges::sort(data);
    std::vector<CallPair> votes;
    for (std::size_t i = 0; i < runs.bad.calls.size() && votes.size() < kMostVotes; ++i) {
        const SequencedCall& call = runs.bad.calls[i];
        for (const std::uint64_t hash : {call.sent, call.received.hash}) {
            const std::ranges::subrange equal(
                std::ranges::lower_bound(data, std::tuple(hash, call.token, 0UL)),
                std::ranges::lower_bound(data, std::tuple(hash, call.token, SIZE_MAX)));
            const auto isLater = [&](const auto& entry) {
                return runs.good.calls[std::get<2>(entry)].call.iteration > call.call.iteration;
            };
            if (std::ssize(equal) <= kMostRepeats && std::ranges::all_of(equal, isLater)) {
                for (const auto& entry : equal) {
                    votes.push_back({i, std::get<2>(entry)});
                }
            }
        }
    }
    return electAnchor(runs, std::move(votes), RestartBasis::EqualData);
}

std::optional<RestartAnchor> anchorByNearData(const SequencePair& runs, const std::function<void()>& tick) {
    constexpr std::size_t kSamplesInARow = 8;
    constexpr double kMuchNearer = 100;
    const auto inGood = runs.tokenCounts(runs.good);
    const auto inBad = runs.tokenCounts(runs.bad);
    std::multimap<std::uint32_t, DataSample> samples;
    for (std::size_t i = 0; i <= runs.bad.calls.size() / 2 && i < runs.bad.calls.size(); ++i) {
        const SequencedCall& call = runs.bad.calls[i];
        if (call.received.bytes >= sizeof(double) && inGood[call.token] > inBad[call.token]) {
            samples.emplace(call.token, DataSample{i, leadingValues(runs.bad, call)});
            i += samples.size() > kSamplesInARow ? i / 4 : 0;
        }
    }
    for (std::size_t i = 0; i < runs.good.calls.size(); ++i) {
        const SequencedCall& call = runs.good.calls[i];
        const auto [first, last] = samples.equal_range(call.token);
        const auto values = first != last ? leadingValues(runs.good, call) : std::vector<double>();
        for (auto& [token, sample] : std::ranges::subrange(first, last)) {
            tick();
            const double distance = meanDistance(sample.values, values);
            const std::uint64_t iteration = runs.bad.calls[sample.index].call.iteration;
            sample.secondLeast = std::min(sample.secondLeast, std::max(sample.least, distance));
            sample.nearest = distance < sample.least ? i : sample.nearest;
            sample.least = std::min(sample.least, distance);
            sample.fromStart = call.call.iteration == iteration ? distance : sample.fromStart;
            sample.fromEnd =
                call.call.iteration + inBad[token] == iteration + inGood[token] ? distance : sample.fromEnd;
        }
    }
    std::vector<CallPair> votes;
    int forEnds = 0;
    for (const auto& [token, sample] : samples) {
        if (sample.least * kMuchNearer < sample.secondLeast && sample.least < sample.fromStart) {
            votes.push_back({sample.index, sample.nearest});
        }
        if (4 * sample.fromEnd < sample.fromStart) {
            forEnds += 1;
        } else if (sample.fromStart > 0) {
            forEnds -= 2;
        }
    }
    // A single sample can be near by chance.
    auto anchor =
        votes.size() > 1 ? electAnchor(runs, std::move(votes), RestartBasis::NearData) : std::nullopt;
    return anchor || forEnds <= 0 ? anchor : anchorByEnds(runs);
}

std::optional<RestartAnchor> anchorByEnds(const SequencePair& runs) {
    if (!runs.good.isComplete() || !runs.bad.isComplete()) {
        return std::nullopt;
    }
    const auto inGood = runs.tokenCounts(runs.good);
    const auto inBad = runs.tokenCounts(runs.bad);
    const auto weight = [&](std::size_t token) { return inGood[token] > inBad[token] ? inBad[token] : 0; };
    std::uint32_t beat = 0;
    for (std::uint32_t token = 0; token < runs.tokens; ++token) {
        beat = weight(token) > weight(beat) ? token : beat;
    }
    // The first calls of that site can belong to the set-up, so later ones are tried too.
    std::optional<RestartAnchor> best;
    CallPair at{runs.bad.calls.size(), runs.good.calls.size()};
    for (std::size_t number = weight(beat); number > 0; --number) {
        while (runs.bad.calls[--at.bad].token != beat) {
        }
        while (runs.good.calls[--at.good].token != beat) {
        }
        if (std::has_single_bit(number)) {
            SequenceMatch match = matchSequences(runs, at);
            if ((!best || match.pairs.size() > best->match.pairs.size()) && skipsIterations(runs, match)) {
                best = {std::move(match), RestartBasis::Ends};
            }
        }
    }
    return best;
}

std::optional<RestartAnchor> anchorByRule(const SequencePair& runs, const RestartRule& rule) {
    const std::vector<SequencedCall>& calls = runs.bad.calls;
    std::map<const CallSite*, bool> named;
    const auto first = std::ranges::find_if(calls, [&](const SequencedCall& one) {
        const auto [entry, added] = named.try_emplace(one.call.site);
        return entry->second = added ? namesSite(rule.site, one.call.site->text) : entry->second;
    });
    if (first == calls.end()) {
        return std::nullopt;
    }
    const auto indexOf = [&](const CallSequence& run, std::uint64_t iteration, const QString& which) {
        const auto found = std::ranges::find_if(run.calls, [&](const SequencedCall& one) {
            return one.token == first->token && one.call.iteration == iteration;
        });
        if (found == run.calls.end()) {
            throw CompareError(
                u"the restart cannot be aligned: on rank %1, the %2 run has no iteration %3 of %4"_s
                    .arg(QString::number(runs.rank.value()), which, QString::number(iteration), rule.site)
                    .toStdString());
        }
        return std::size_t(found - run.calls.begin());
    };
    const CallPair anchor{indexOf(runs.bad, rule.iteration, u"bad"_s),
                          indexOf(runs.good, rule.goodIteration, u"good"_s)};
    return RestartAnchor{matchSequences(runs, anchor), RestartBasis::Stated};
}

} // namespace stopline::compare
