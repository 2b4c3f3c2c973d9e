#include "replay/analyses/explain/comparison/number_comparison.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/analyses/explain/inquest/trail.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using parting::Run;

namespace {

constexpr int kMostComparedRanks = 16; ///< each rank of the good run needs a replay of its own
// Of all ranks together.
constexpr std::uint64_t kMostNumbers = 16'000'000;
constexpr std::uint64_t kFewOperations = 40'000'000;
constexpr std::uint64_t kManyOperations = 800'000'000;

/// The counterpart has nearly the same operands, as when a solver amplifies rounding errors.
bool isDrift(const WrongNumber& wrong, double tolerance) {
    constexpr double kFloatDrift = 1e-5;
    const numbers::Operation& bad = wrong.root.execution.operation;
    const double scale = bad.kind == numbers::Operation::Kind::Add
                             ? std::abs(bad.first) + std::abs(bad.second)
                             : std::abs(bad.result);
    return wrong.root.kind == numbers::Root::Kind::Rounding ||
           (!wrong.counterparts.empty() &&
            std::abs(bad.result - wrong.counterparts.front().second.execution.operation.result) <=
                scale * (bad.isSingle ? kFloatDrift : tolerance));
}

void keepLikely(std::vector<std::pair<RankId, numbers::Counterpart>>& all) {
    constexpr std::size_t kMost = 3;
    constexpr double kLeastShare = 0.8;
    std::ranges::stable_sort(all, std::greater(), [](const auto& one) { return one.second.score; });
    const double least = all.empty() ? 0 : all.front().second.score * kLeastShare;
    for (const auto& one : std::exchange(all, {})) {
        const auto isSame = [&one](const auto& kept) {
            return experiment::areClose(kept.second.execution.result.cell.bytes,
                                        one.second.execution.result.cell.bytes);
        };
        if (one.second.score >= least && all.size() < kMost && std::ranges::none_of(all, isSame)) {
            all.push_back(one);
        }
    }
}

/// A line that the bad run never executes is taken for the good run's special case, such as that of one rank.
std::vector<RareStore> rareAmong(const parting::Both<std::vector<numbers::Stores>>& all) {
    struct Sum {
        parting::Both<std::uint64_t> bytes;
        bool isOpen = true;
    };
    std::map<std::pair<std::string, std::uint64_t>, std::map<int, Sum>> functions;
    const auto linesAround = [&functions](const numbers::Stores& one) -> std::map<int, Sum>& {
        return functions[{one.spot.function, one.functionBytes}];
    };
    for (const Run run : parting::kRuns) {
        for (const numbers::Stores& one : all[run]) {
            Sum& sum = linesAround(one)[one.spot.line];
            sum.bytes[run] += one.bytes;
            sum.isOpen = sum.isOpen && one.isExact;
        }
    }
    std::vector<RareStore> rare;
    for (const numbers::Stores& one : all.bad) {
        Sum& sum = linesAround(one)[one.spot.line];
        // The remainder of a vector loop can have another line than its body.
        const auto makesUp = [&sum](const auto& other) {
            return other.second.bytes.bad + sum.bytes.bad == other.second.bytes.good + sum.bytes.good;
        };
        if (std::exchange(sum.isOpen, false) && sum.bytes.bad < sum.bytes.good &&
            std::ranges::none_of(linesAround(one), makesUp)) {
            rare.push_back({sourceOfPlace(one.spot), sum.bytes});
        }
    }
    return rare;
}

} // namespace

OriginChoice valueOfHeld(RankId rank, const numbers::Held& held) {
    return valueAt(rank, held.moment, held.cell);
}

double realIn(const seek::Cell& cell) {
    const auto read = [&cell](auto value) {
        cell.bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
        return double(value);
    };
    return cell.bytes.size() == sizeof(float) ? read(0.0F) : read(0.0);
}

QString RareStore::claim() const {
    return u"This statement stores less than in the good run: %1 bytes on all ranks together, against %2 in the same stretch. Check its loop bounds and conditions."_s
        .arg(bytes.bad)
        .arg(bytes.good);
}

parting::Both<OriginChoice> WrongNumber::results(std::size_t counterpart) const {
    const auto& [goodRank, good] = counterparts.at(counterpart);
    return {valueOfHeld(rank, root.execution.result), valueOfHeld(goodRank, good.execution.result)};
}

int NumberComparison::rankCount(Run run) const {
    return (run == Run::Bad ? m_inquest.timeline() : m_inquest.goodRun->recording().timeline()).rankCount();
}

numbers::Parameters NumberComparison::requestFor(Span span, Run run, RankId rank) const {
    return {.fromEvent = m_meetings.eventOf(span.from, run, rank),
            .toEvent = m_meetings.eventOf(span.to, run, rank),
            .isCoarse = m_isCoarse};
}

Task<> NumberComparison::open(bool isRestart) {
    m_inquest.setActivity(u"comparing the numbers of both runs"_s);
    const auto nothing = questions::numberStores({.fromEvent = 1, .toEvent = 1});
    co_await m_inquest.ask(RankId(0), nothing, Run::Good); // this opens the good run
    if (rankCount(Run::Good) > kMostComparedRanks) {
        co_return failure(u"computed numbers are compared only with a good run of up to %1 ranks"_s.arg(
            kMostComparedRanks));
    }
    m_meetings =
        isRestart ? Meetings() : Meetings(m_inquest.session.recording, m_inquest.goodRun->recording());
    co_return Unit{};
}

Task<std::vector<SuspectNumber>> NumberComparison::sourcesOf(OriginChoice choice) {
    constexpr int kMostCopies = 16;
    Trail trail;
    for (int copies = 0; copies < kMostCopies; ++copies) {
        co_await extend(m_inquest, trail, choice);
        const QVector<OriginChoice> operands = trail.values();
        const auto same =
            std::ranges::find(operands, std::abs(realIn(trail.end().cell)),
                              [](const OriginChoice& one) { return std::abs(realIn(one.scalar.cell)); });
        if (same == operands.end()) {
            break;
        }
        choice = *same;
    }
    const OriginLink& end = trail.end();
    std::vector<SuspectNumber> sources;
    if (end.isReduction) {
        for (const OriginChoice& one : std::as_const(trail.chain.choices)) {
            sources.push_back({one.rank, one.query.sent.event - 1, realIn(one.scalar.cell)});
        }
    } else if (end.kind <= seek::Link::Kind::Computed) {
        sources.push_back({end.rank, end.event.value(), realIn(end.cell)});
    }
    co_return sources;
}

Task<SuspectNumber> NumberComparison::sentBy(Sender sender, std::size_t bytes) {
    const seek::Provenance sent =
        co_await m_inquest.ask(sender.rank, questions::sentValue(sender.element, bytes));
    if (sent.links.empty()) {
        co_return failure(rankSentence(sender.rank, "sent an answer that cannot be read"));
    }
    const double value = realIn({0, sent.links.front().value});
    co_return SuspectNumber{sender.rank, sender.element.event - 1, value};
}

Task<std::size_t> NumberComparison::summarise(Span span, std::uint64_t mostOperations) {
    const auto ranks = std::uint64_t(rankCount(Run::Good));
    std::size_t reached = span.to;
    m_span = span;
    m_known.clear();
    m_cutAfter.reset();
    for (int number = 0; number < rankCount(Run::Good); ++number) {
        const RankId rank(number);
        numbers::Parameters request = requestFor(span, Run::Good, rank);
        request.mostOperations = mostOperations / ranks;
        request.mostNumbers = kMostNumbers / ranks;
        numbers::Summary summary = co_await m_inquest.ask(rank, questions::numberSummary(request), Run::Good);
        numbers::unite(m_known, std::move(summary.numbers));
        if (summary.cutAt != 0) {
            reached = std::min(reached, m_meetings.firstAfter(Run::Good, rank, summary.cutAt) - 1);
            m_cutAfter = std::min(m_cutAfter.value_or(UINT64_MAX), summary.operations * ranks);
        }
    }
    STOPLINE_LOG("the good run is known from meeting ", span.from, " to ", reached, " of ", span.to);
    co_return reached;
}

/// A long run is compared in spans, which grow as long as their numbers fit.
Task<> NumberComparison::learnUpTo(std::size_t meeting) {
    while (meeting <= m_span.from || meeting > m_span.to) {
        const bool isFirst = m_length == 0;
        const Span span{isFirst ? 0 : meeting - std::min(meeting, m_length), meeting};
        const auto most = isFirst && meeting > 1 ? kFewOperations : kManyOperations;
        const std::size_t reached = co_await summarise(span, most);
        if (reached == meeting || span.from + 1 == meeting) {
            m_length *=
                m_length != 0 && m_spans++ != 0 ? 4 : 1; // a stale value needs only one more short span
        } else {
            m_length = std::max<std::size_t>(reached - span.from, 1);
            m_span = {};
        }
    }
    co_return Unit{};
}

Task<WrongNumber> NumberComparison::strongestRoot(std::vector<SuspectNumber> suspects, bool asksAll) {
    for (int rank = 0; asksAll && rank < rankCount(Run::Bad); ++rank) {
        if (std::ranges::count(suspects, RankId(rank), &SuspectNumber::rank) == 0) {
            suspects.push_back({RankId(rank)});
        }
    }
    co_await m_inquest.beginQueries();
    WrongNumber best;
    for (std::size_t first = 0; first < suspects.size(); first += kMostComparedRanks) {
        std::vector<Task<numbers::Root>> tasks;
        for (const SuspectNumber& one :
             suspects | std::views::drop(first) | std::views::take(kMostComparedRanks)) {
            numbers::Parameters request = requestFor(m_span, Run::Bad, one.rank);
            if (one.event != 0 && (request.toEvent == 0 || one.event < request.toEvent)) {
                request.toEvent = one.event + 1;
            }
            // Beyond the known part of the good run, every number would seem foreign.
            request.mostOperations = m_cutAfter.value_or(UINT64_MAX) / 2 / std::uint64_t(rankCount(Run::Bad));
            request.known = m_known;
            request.wanted = one.value;
            tasks.push_back(m_inquest.ask(one.rank, questions::numberRoot(request)));
        }
        const std::vector<Result<numbers::Root>> roots = co_await allOf(tasks);
        for (std::size_t i = 0; i < roots.size(); ++i) {
            const numbers::Root root = co_await roots[i];
            const numbers::Execution& at = root.execution;
            STOPLINE_LOG("root of rank ", suspects[first + i].rank.value(), ": kind ", root.kind, ", depth ",
                         root.depth, root.reachesWanted ? ", reaches" : "", " at ", at.spot.place(),
                         " after event ", at.spot.event, ": ", at.operation.first, " and ",
                         at.operation.second, " give ", at.operation.result);
            if (root.weight() > best.root.weight()) {
                best = {suspects[first + i].rank, root};
            }
        }
    }
    if (const seek::Spot& spot = best.root.execution.spot; best.root.reachesWanted &&
                                                           best.root.kind == numbers::Root::Kind::Other &&
                                                           spot.line != 0 && m_inquest.result.hasSymptom()) {
        m_inquest.verdicts.clear(); // this one stands if the time runs out
        m_inquest.addLead(u"The runs differ here already: the good run does not make this computation."_s, {})
            .add(m_inquest.stepAt(best.rank, spot, explain::Step::Role::Cause,
                                  u"%1 computed"_s.arg(best.root.execution.operation.result, 0, 'g', 16)));
    }
    co_return best;
}

Task<WrongNumber> NumberComparison::findRoot(std::vector<SuspectNumber> suspects) {
    constexpr int kMostHops = 24;
    const auto meetingAfter = [this](const SuspectNumber& one) {
        return m_meetings.firstAfter(Run::Bad, one.rank, one.event);
    };
    m_span = {};
    if (suspects.empty()) { // most faults show early
        const Span whole{0, m_meetings.end()};
        const std::size_t reached = co_await summarise(whole, kManyOperations);
        if (reached != whole.to) {
            m_inquest.note(u"The runs compute too many numbers, so only their first parts were compared"_s);
        }
        m_span.to = std::max<std::size_t>(reached, 1);
        m_cutAfter = reached + 2 < whole.to && reached != 0 ? std::nullopt : m_cutAfter;
        m_span.to = m_cutAfter ? whole.to : m_span.to;
    } else {
        co_await learnUpTo(meetingAfter(suspects.front()));
    }
    WrongNumber wrong = co_await strongestRoot(suspects, true);
    for (int hops = 0; hops < kMostHops && !wrong.root.foreignOperand.cell.bytes.empty(); ++hops) {
        suspects = co_await sourcesOf(valueOfHeld(wrong.rank, wrong.root.foreignOperand));
        if (suspects.empty()) {
            break;
        }
        co_await learnUpTo(meetingAfter(suspects.front()));
        WrongNumber earlier = co_await strongestRoot(suspects, false);
        if (!earlier.root.reachesWanted) {
            break;
        }
        earlier.root.reachesWanted = wrong.root.reachesWanted;
        wrong = earlier;
    }
    co_return wrong;
}

Task<> NumberComparison::findCounterpart(WrongNumber& wrong) {
    const numbers::Execution& at = wrong.root.execution;
    const std::size_t next = m_meetings.firstAfter(Run::Bad, wrong.rank, at.spot.event);
    for (int number = 0; number < rankCount(Run::Good); ++number) {
        numbers::Parameters request = requestFor({next - 1, next}, Run::Good, RankId(number));
        request.pattern = wrong.root.pattern;
        request.mostOperations = m_cutAfter.value_or(UINT64_MAX);
        const std::vector<numbers::Counterpart> found =
            co_await m_inquest.ask(RankId(number), questions::numberCounterparts(request), Run::Good);
        for (const numbers::Counterpart& one : found) {
            const numbers::Operation& good = one.execution.operation;
            STOPLINE_LOG("counterpart with score ", one.score, " at ", one.execution.spot.place(), ": ",
                         good.first, " and ", good.second, " give ", good.result);
            wrong.counterparts.emplace_back(RankId(number), one);
        }
    }
    keepLikely(wrong.counterparts);
    co_return Unit{};
}

Task<WrongNumber> NumberComparison::findFirst(std::vector<SuspectNumber> suspects, double tolerance) {
    using enum numbers::Root::Kind;
    WrongNumber found;
    for (const bool isCoarse : {false, true}) {
        m_isCoarse = isCoarse;
        WrongNumber wrong = co_await findRoot(suspects);
        if (wrong.root.kind == Other) {
            co_await findCounterpart(wrong);
        }
        found = !isCoarse || wrong.root.kind == Other ? wrong : found;
        // The order of a long sum can change its last digits, and with them all that follows.
        if (!isDrift(wrong, tolerance) && wrong.root.kind != Sum) {
            break;
        }
    }
    m_inquest.verdicts.clear();
    co_return found;
}

Task<std::vector<RareStore>> NumberComparison::findRareStores(Run run, RankId rank, std::uint64_t event,
                                                              bool fromSpan) {
    const std::size_t next = m_meetings.firstAfter(run, rank, event);
    const Span span{fromSpan ? std::min(m_span.from, next - 1) : next - 1, next};
    parting::Both<std::vector<numbers::Stores>> all;
    for (const Run each : parting::kRuns) {
        for (int number = 0; number < rankCount(each); ++number) {
            const numbers::Parameters request = requestFor(span, each, RankId(number));
            const std::vector<numbers::Stores> own =
                co_await m_inquest.ask(RankId(number), questions::numberStores(request), each);
            all[each].insert(all[each].end(), own.begin(), own.end());
        }
    }
    co_return rareAmong(all);
}

} // namespace stopline::replay
