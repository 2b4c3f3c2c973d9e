#include "replay/debugger/session/steps/loop_scanner.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/steps/loop_survey.h"
#include "replay/debugger/session/steps/missed_passes.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <iterator>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr std::uint64_t kMostVisitsOfScan = 200'000;
/// A scan stops at each pass. One that looks for a single step should not pay for thousands of others.
constexpr Gap kGapsAroundStep = 2'000;
constexpr Gap kGapsOfLongScan = 20'000;

Gap gapOfHead(const StepPass& pass) {
    return pass.head.gap;
}

/// Two marks of one stop of gdb have lists of their own, but the seeker gets the same from both.
bool isSameEnd(const std::optional<seek::Mark>& one, const std::optional<seek::Mark>& other) {
    return one == other || (one && other && wire::encode(*one) == wire::encode(*other));
}

seek::Spot spotOfVisit(const seek::Visit& visit, int line) {
    return {.moment = visit.moment, .event = visit.event, .pc = visit.pc, .line = line};
}

/// Numbers all passes from those that have been read, which must be at least one. A pass without a reading
/// follows the one before it.
void fillNumbers(std::vector<StepPass>& passes, const std::map<std::size_t, StepNumber>& read) {
    for (std::size_t i = 0; i < passes.size(); ++i) {
        const auto next = read.upper_bound(i);
        const auto& [index, number] = next == read.begin() ? *next : *std::prev(next);
        passes[i].number = number + StepNumber(i) - StepNumber(index);
    }
}

Error unrolledLoop(const StepLoop& loop) {
    return failure(
        u"the compiler has unrolled or peeled the loop at %1, so that no line marks each of its passes "
        u"(compile that file with -O1 and without -funroll-loops)"_s.arg(lineText(loop.place)));
}

} // namespace

LoopScanner::LoopScanner(const RankPast& past, SampledLoop sampled) : m_past(past) {
    m_loop.rank = past.rank();
    setSamples(std::move(sampled));
}

void LoopScanner::setSamples(SampledLoop sampled) {
    m_sampled = std::move(sampled);
    m_loop.place = {QString::fromStdString(m_sampled.head.file),
                    m_sampled.head.line,
                    QString::fromStdString(m_sampled.head.function),
                    {}};
    m_loop.lastLine = m_sampled.source.last;
    m_loop.firstCallLine = m_sampled.firstCallLine;
    m_loop.hasInner = m_sampled.hasInner;
    m_loop.isSetup = m_sampled.isSetup;
}

Gap LoopScanner::endOfClosedGaps() const {
    const Gap end = m_reach.lastGap + (m_reach.endsOpen ? 0 : 1);
    return m_loop.exit ? std::min(end, m_loop.exit->gap + 1) : end;
}

void LoopScanner::forgetFrom(Gap gap) {
    m_loop.passes.erase(std::ranges::lower_bound(m_loop.passes, gap, {}, gapOfHead), m_loop.passes.end());
    m_loop.scanned.eraseFrom(gap);
    m_loop.isMeasured = m_loop.isMeasured && !m_loop.passes.empty();
}

Task<> LoopScanner::measure(PastReach reach, QString counter, bool isPatient) {
    std::optional<seek::Mark> present;
    if (reach.endsOpen) {
        const Result<std::optional<seek::Mark>> mark = co_await attempt(m_past.presentMark());
        if (mark) {
            present = mark.value();
        } else { // the open gap is left out
            reach.endsOpen = false;
            --reach.lastGap;
        }
    }
    if (m_isCurrent && reach == m_reach && isSameEnd(present, m_present)) {
        co_return Unit{};
    }
    m_isCurrent = false;
    if (!m_rule) {
        m_rule = co_await findPassRule(m_past, reach, m_sampled, counter, m_badLines);
    }
    if (m_reach.endsOpen && m_reach.lastGap > m_reach.firstCall) {
        m_loop.scanned.eraseFrom(m_reach.lastGap);
    } else if (m_reach.endsOpen) {
        forgetFrom(0);
    }
    if (const std::optional<Gap> gap = std::exchange(m_lastTestGap, std::nullopt)) {
        m_loop.scanned.eraseFrom(*gap);
    }
    m_reach = reach;
    m_present = present;
    m_loop.startsLate = reach.startsLate;
    m_loop.counter = m_rule->counter;
    while (true) {
        const int corrections = m_corrections;
        const Status found = co_await attempt(findEnds(isPatient));
        if (m_corrections != corrections) {
            continue;
        }
        if (!found) {
            co_return found;
        }
        // A check that is cancelled must be repeated.
        const bool isComplete = std::exchange(m_isCurrent, false);
        const bool missesPasses = co_await headsMissPasses(m_past, m_reach, m_sampled, m_loop);
        if (!missesPasses) {
            // hasLeftAfterLastTest() has used the shown line, which in the past is not that of this stop.
            const bool isProvisional =
                present && present->stops.size() > 0 && m_past.session().ranks().rank(m_loop.rank).past;
            m_isCurrent = isComplete && !isProvisional;
            co_return found;
        }
        m_badLines.insert(m_rule.value().line);
        const Result<PassRule> other =
            co_await attempt(findPassRule(m_past, m_reach, m_sampled, counter, m_badLines));
        const bool hasFewerPasses = other && isSettled() && !other.value().isSettled;
        if (!other || hasFewerPasses || m_badLines.contains(other.value().line)) {
            forgetFrom(0);
            const bool isCancelled = !other && other.error().code == ErrorCode::Cancelled;
            co_return isCancelled ? other.error() : unrolledLoop(m_loop);
        }
        m_counterSkips = false;
        correctRule(other.value());
    }
}

Task<> LoopScanner::findEnds(bool isPatient) {
    const bool isCounted = m_rule.value().reading == PassRule::Reading::None;
    const Gap unknown = std::max(m_loop.scanned.nextHole(0), m_reach.firstCall);
    if (isCounted && !isPatient && !m_past.isShort(unknown, m_reach.endCall)) {
        m_loop.isMeasured = false;
        co_return Unit{};
    }
    const std::uint32_t lastInLoop =
        co_await lastCallInLoop(m_past, m_sampled.lines(), m_sampled.lastCall, m_reach.endCall);
    m_loop.exit.reset();
    if (lastInLoop + 1 < m_reach.endCall ||
        (m_reach.isOver && !m_reach.endsOpen && lastInLoop + 2 == m_past.timeline().callCount(m_loop.rank))) {
        m_loop.exit = LoopBorder{.gap = lastInLoop + 1};
    }
    if (isCounted) {
        co_await scanAll();
    } else {
        const bool hasHead = co_await findFirstHead();
        if (hasHead) {
            co_await scanBackFrom(endOfClosedGaps() - 1);
        }
    }
    if (!m_loop.exit && m_reach.endsOpen) {
        const int corrections = m_corrections;
        const Status scanned = co_await attempt(scanOpenGap());
        if (!scanned && (m_corrections != corrections || scanned.error().code == ErrorCode::Cancelled)) {
            co_return scanned;
        }
    }
    addUnsavedStart();
    m_loop.isMeasured = !m_loop.passes.empty();
    if (m_loop.isMeasured) {
        const Status left = co_await attempt(findExit(lastInLoop));
        if (!left && left.error().code == ErrorCode::Cancelled) {
            co_return left;
        }
    }
    if (m_rule.value().isLoopHead && !m_loop.exit && m_loop.isMeasured) {
        const Result<bool> hasLeft = co_await attempt(hasLeftAfterLastTest());
        if (!hasLeft && hasLeft.error().code == ErrorCode::Cancelled) {
            co_return hasLeft.error();
        }
        if (hasLeft && hasLeft.value()) {
            m_loop.exit = LoopBorder{.gap = m_reach.lastGap};
        }
    }
    const bool endsWithTest = m_rule.value().isLoopHead && m_loop.exit && m_loop.passes.size() > 1 &&
                              m_loop.passes.back().head.gap == m_loop.exit->gap;
    if (endsWithTest) {
        m_loop.passes.pop_back();
        m_lastTestGap = m_loop.exit->gap;
    }
    m_isCurrent = true;
    co_return Unit{};
}

Task<bool> LoopScanner::findFirstHead() {
    if (!m_loop.passes.empty() && m_loop.passes.back().head.spot) {
        co_return true;
    }
    const GapSet::Range all{.first = 0, .end = endOfClosedGaps()};
    const LineQuestion question = m_rule.value().question(m_loop.place.file, 1);
    const std::vector<seek::ScanRange> ranges(1, m_past.rangeOf(all));
    const seek::LineVisits found = co_await m_past.visit(question, ranges);
    const std::vector<seek::Visit>& visits = found.ranges.at(0).visits;
    const Gap gap = visits.empty() ? all.end : m_past.gapAfter(visits.front().event);
    m_loop.scanned.add({.first = 0, .end = gap});
    if (!visits.empty()) {
        // A short history is scanned at once. Of a long one, only the first number is needed now.
        const bool isShort = m_past.isShort(gap, all.end) && m_past.callsAfterCheckpoints().size() <= 1;
        const GapSet::Range gaps{.first = gap, .end = gap + 1};
        const seek::ScanRange range = m_past.rangeOf(gaps);
        const seek::Mark none;
        Task<> scanning = isShort ? scanAround(gap, kGapsOfLongScan) : scan(gaps, range, none);
        co_await scanning;
    }
    co_return !visits.empty();
}

Task<> LoopScanner::scanOpenGap() {
    const GapSet::Range gaps{.first = m_reach.lastGap, .end = m_reach.lastGap + 1};
    seek::ScanRange range = m_past.rangeOf(gaps);
    range.to = {};
    range.exited = !m_present;
    const seek::Mark end = m_present.value_or(seek::Mark());
    co_return co_await scan(gaps, range, end);
}

/// The loop is left at the first visit of the statement after it. A jump out of the loop can avoid that.
Task<> LoopScanner::findExit(std::uint32_t lastInLoop) {
    const Gap gap = lastInLoop + 1;
    if (m_sampled.text.nextLine == 0 || m_loop.scanned.nextHole(lastInLoop) <= gap) {
        co_return Unit{};
    }
    std::vector<seek::ScanRange> ranges(1, m_past.rangeOf({.first = gap, .end = gap + 1}));
    if (m_reach.endsOpen && gap == m_reach.lastGap) {
        ranges.front().to = {};
        ranges.front().exited = !m_present;
    }
    if (const LoopBorder& head = m_loop.passes.back().head; head.gap == gap && head.spot) {
        ranges.front().from.moment = head.spot->moment;
    }
    const LineQuestion question{.file = m_loop.place.file,
                                .line = m_sampled.text.nextLine,
                                .mostVisits = 1,
                                .end = m_present.value_or(seek::Mark())};
    const seek::LineVisits found = co_await m_past.visit(question, ranges);
    const std::vector<seek::Visit>& visits = found.ranges.at(0).visits;
    if (!visits.empty() && found.function == m_function) {
        m_loop.exit =
            LoopBorder{.gap = gap, .line = question.line, .spot = spotOfVisit(visits.front(), found.line)};
    }
    co_return Unit{};
}

/// An optimiser can give the loop an exit that passes no statement after it. The rank has taken that if it
/// stands elsewhere, and none of the body's first statements has followed the latest test.
Task<bool> LoopScanner::hasLeftAfterLastTest() const {
    const LoopBorder test = m_loop.passes.back().head;
    const SourceLocation here = m_past.session().ranks().rank(m_loop.rank).location;
    if (!m_reach.endsOpen || !m_present || test.gap != m_reach.lastGap || !test.spot ||
        m_sampled.lines().holds(here.file.toStdString(), here.line)) {
        co_return false;
    }
    std::vector<seek::ScanRange> ranges(1, m_past.rangeOf({.first = test.gap, .end = test.gap + 1}));
    ranges.front().from.moment = test.spot->moment;
    ranges.front().to = {};
    for (const int line : m_sampled.text.bodyLines) {
        const LineQuestion question{
            .file = m_loop.place.file, .line = line, .mostVisits = 1, .end = m_present.value()};
        const seek::LineVisits found = co_await m_past.visit(question, ranges);
        if (!found.ranges.at(0).visits.empty() && m_sampled.source.holds(found.line)) {
            co_return false;
        }
    }
    co_return true;
}

/// A flight recording can begin in the middle of a pass.
void LoopScanner::addUnsavedStart() {
    const bool beginsInLoop = m_reach.startsLate && m_sampled.firstCall == m_reach.firstCall;
    if (!beginsInLoop || m_loop.counter.isEmpty() ||
        (!m_loop.passes.empty() && !m_loop.passes.front().head.spot)) {
        return;
    }
    const LoopBorder start{.gap = m_reach.firstCall};
    if (!m_loop.passes.empty()) {
        if (m_loop.passes.front().head.gap > start.gap) {
            m_loop.passes.insert(m_loop.passes.begin(), {.number = m_loop.first() - 1, .head = start});
        }
    } else if (const auto series = m_sampled.integers.find(m_loop.counter);
               series != m_sampled.integers.end() && !series->second.empty()) {
        m_loop.passes.push_back({.number = series->second.rbegin()->second, .head = start});
    }
}

Task<> LoopScanner::scanBackFrom(Gap gap) {
    Gap mostGaps = kGapsAroundStep;
    for (Gap next = gap;;) {
        co_await scanAround(next, mostGaps);
        mostGaps = kGapsOfLongScan;
        const GapSet::Range known = m_loop.scanned.membersAround(gap).value_or(GapSet::Range());
        const auto pass = std::ranges::lower_bound(m_loop.passes, known.first, {}, gapOfHead);
        if (known.first == 0 || (pass != m_loop.passes.end() && pass->head.gap < gap)) {
            co_return Unit{};
        }
        next = known.first - 1;
    }
}

/// It ends at the checkpoints around the gap, so it replays little more than one interval.
Task<> LoopScanner::scanAround(Gap gap, Gap mostGaps) {
    if (gap >= endOfClosedGaps() || m_loop.scanned.membersAround(gap)) {
        co_return Unit{};
    }
    GapSet::Range gaps = m_loop.scanned.holeAround(gap);
    gaps.first = std::max(gaps.first, gap / mostGaps * mostGaps);
    gaps.end = std::min({gaps.end, (gap / mostGaps + 1) * mostGaps, endOfClosedGaps()});
    for (const std::uint32_t call : m_past.callsAfterCheckpoints()) {
        if (call <= m_reach.firstCall) {
            continue;
        }
        if (call < gap) {
            gaps.first = std::max(gaps.first, call + 1);
        } else {
            gaps.end = std::min(gaps.end, call + 1);
        }
    }
    if (gaps.end <= m_reach.firstCall) {
        m_loop.scanned.add(gaps);
        co_return Unit{};
    }
    const seek::ScanRange range = m_past.rangeOf(gaps);
    const seek::Mark none;
    co_return co_await scan(gaps, range, none);
}

Task<> LoopScanner::scan(GapSet::Range gaps, seek::ScanRange range, seek::Mark end) {
    LineQuestion question = m_rule.value().question(m_loop.place.file, kMostVisitsOfScan);
    question.end = std::move(end);
    const std::vector<seek::ScanRange> ranges(1, range);
    seek::LineVisits found = co_await m_past.visit(question, ranges);
    m_function = found.function;
    if (found.ranges.at(0).visits.size() >= kMostVisitsOfScan) {
        co_return failure(rankSentence(m_loop.rank, "passes the loop too often between its MPI calls; "
                                                    "choose another one with `time-steps`"));
    }
    std::optional<std::vector<StepPass>> passes =
        co_await numbered(std::move(found.ranges.at(0).visits), gaps);
    const auto skips = [](const StepPass& one, const StepPass& next) { return next.number > one.number + 1; };
    if (passes && !m_counterSkips && std::ranges::adjacent_find(*passes, skips) != passes->end()) {
        const bool isReplaced = co_await replaceHead();
        if (isReplaced) {
            co_return failure(u"the optimiser has moved the head of the time loop"_s);
        }
    }
    if (passes && insert(std::move(*passes), gaps)) {
        co_return Unit{};
    }
    const QString counter = m_loop.counter;
    correctRule({.line = question.line, .isLoopHead = question.isLoopHead, .isSettled = true});
    co_return failure(u"`%1` starts again"_s.arg(counter));
}

Task<bool> LoopScanner::replaceHead() {
    m_badLines.insert(m_rule.value().line);
    const Result<PassRule> other =
        co_await attempt(findPassRule(m_past, m_reach, m_sampled, m_loop.counter, m_badLines));
    if (other) {
        correctRule(other.value());
    } else if (other.error().code == ErrorCode::Cancelled) {
        co_return other.error();
    } else {
        m_counterSkips = true;
    }
    co_return other.ok();
}

void LoopScanner::correctRule(PassRule rule) {
    m_loop.counter = rule.counter;
    m_rule = std::move(rule);
    ++m_corrections;
    m_isCurrent = false;
    m_positions.clear();
    forgetFrom(0);
}

Task<std::optional<std::vector<StepPass>>> LoopScanner::numbered(std::vector<seek::Visit> visits,
                                                                 GapSet::Range gaps) {
    using Passes = std::optional<std::vector<StepPass>>;
    const PassRule rule = m_rule.value();
    std::vector<StepPass> passes;
    std::map<std::size_t, StepNumber> read;
    for (const seek::Visit& visit : visits) {
        const Gap gap = std::clamp(m_past.gapAfter(visit.event), gaps.first, gaps.end - 1);
        const bool sharesGap = !passes.empty() && passes.back().head.gap == gap;
        const std::uint32_t ordinal = sharesGap ? passes.back().head.ordinal + 1 : 0;
        if (sharesGap && rule.isLoopHead && rule.reading == PassRule::Reading::None) {
            passes.pop_back(); // it may have been the last test of the loop
        }
        if (const std::optional<StepNumber> value = integerOf(visit.value)) {
            read[passes.size()] = *value + rule.offset;
        }
        passes.push_back(
            {.head = {
                 .gap = gap, .line = rule.line, .ordinal = ordinal, .spot = spotOfVisit(visit, rule.line)}});
    }
    if (passes.empty()) {
        co_return Passes(passes);
    }
    if (rule.reading == PassRule::Reading::AtCall) {
        read = co_await readAtCalls(passes, gaps.end);
        fillNumbers(passes, read.empty() ? std::map<std::size_t, StepNumber>{{0, 0}} : read);
        if (!read.empty() && passes.back().number - passes.front().number < std::ssize(passes) - 1) {
            co_return Passes();
        }
    }
    if (read.empty()) {
        const auto next = std::ranges::lower_bound(m_loop.passes, gaps.first, {}, gapOfHead);
        const bool isFirst = next == m_loop.passes.begin();
        const Gap known = isFirst ? 0 : std::prev(next)->head.gap;
        if (m_loop.scanned.nextHole(known) < gaps.first ||
            (isFirst && rule.reading != PassRule::Reading::None)) {
            co_return failure(u"`%1` cannot be read in that part of the run"_s.arg(rule.counter));
        }
        // An optimiser can remove the counter of a loop that runs once, but its head still tells the numbers.
        const bool runsOnce = m_sampled.outerHeads.empty() && !m_reach.startsLate;
        const StepNumber first = runsOnce ? m_sampled.text.firstNumber.value_or(1) : 1;
        read[0] = isFirst ? first : std::prev(next)->number + 1;
    }
    fillNumbers(passes, read);
    co_return Passes(passes);
}

/// Reads the counter in the first and in the last of these passes that have a call.
Task<std::map<std::size_t, StepNumber>> LoopScanner::readAtCalls(const std::vector<StepPass>& passes,
                                                                 Gap end) const {
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < passes.size(); ++i) {
        const Gap next = i + 1 < passes.size() ? passes[i + 1].head.gap : std::min(end, m_reach.endCall);
        if (passes[i].head.gap < next && (!m_loop.exit || passes[i].head.gap < m_loop.exit->gap)) {
            indices.resize(std::min<std::size_t>(indices.size(), 1));
            indices.push_back(i);
        }
    }
    std::vector<std::uint32_t> calls;
    std::ranges::transform(indices, std::back_inserter(calls),
                           [&](std::size_t i) { return passes[i].head.gap; });
    const std::vector<seek::WatchedLoop> watched(
        1, {.lines = m_sampled.lines(), .expressions = {m_loop.counter.toStdString()}});
    const seek::CallSamples samples = co_await m_past.sample(calls, watched);
    std::map<std::size_t, StepNumber> read;
    for (std::size_t i = 0; i < indices.size() && !samples.integers.empty(); ++i) {
        if (const std::optional<StepNumber> value = integerOf(samples.integers.front().values.at(i))) {
            read[indices[i]] = *value;
        }
    }
    co_return read;
}

/// A visit at which the counter has not grown begins no step: the optimiser has copied the head, or the
/// program repeats a rejected step.
bool LoopScanner::insert(std::vector<StepPass> passes, GapSet::Range gaps) {
    std::vector<StepPass>& all = m_loop.passes;
    const auto isReplaced = [gaps](const StepPass& one) {
        return one.head.spot && gaps.first <= one.head.gap && one.head.gap < gaps.end;
    };
    std::erase_if(all, isReplaced);
    all.insert(std::ranges::lower_bound(all, gaps.end, {}, gapOfHead),
               std::make_move_iterator(passes.begin()), std::make_move_iterator(passes.end()));
    if (!std::ranges::is_sorted(all, {}, &StepPass::number)) {
        return false;
    }
    all.erase(std::ranges::unique(all, {}, &StepPass::number).begin(), all.end());
    m_loop.scanned.add(gaps);
    m_loop.isMeasured = m_loop.isMeasured && !all.empty();
    return true;
}

/// The samples at the checkpoints narrow the range, within which the calls of a step count as equally many.
Gap LoopScanner::guessGapOf(StepNumber number, const StepPass& before, const StepPass& after) const {
    std::pair<Gap, StepNumber> low(before.head.gap, before.number);
    std::pair<Gap, StepNumber> high(after.head.gap, after.number);
    if (const auto series = m_sampled.integers.find(m_loop.counter); series != m_sampled.integers.end()) {
        for (const auto& [call, value] : series->second) {
            if (call > low.first && call < high.first && value > low.second && value < high.second) {
                (value < number ? low : high) = {call, value};
            }
        }
    }
    const double share = double(number - low.second) / double(high.second - low.second);
    return low.first + Gap(share * double(high.first - low.first));
}

Task<> LoopScanner::scanStep(StepNumber number) {
    Gap mostGaps = kGapsAroundStep;
    for (StepNumber wanted = number; wanted <= number + 1; ++wanted) {
        while (wanted > m_loop.first() && wanted <= m_loop.last()) {
            const auto after = std::ranges::lower_bound(m_loop.passes, wanted, {}, &StepPass::number);
            const StepPass& before = *std::prev(after);
            const Gap firstHole = m_loop.scanned.nextHole(before.head.gap);
            if (firstHole >= std::min(after->head.gap, endOfClosedGaps()) ||
                (after->number == wanted && wanted == number)) {
                break;
            }
            const Gap guess =
                m_loop.scanned.nextHole(std::max(guessGapOf(wanted, before, *after), firstHole));
            const Gap gap = guess < after->head.gap && before.number + 1 < wanted ? guess : firstHole;
            co_await scanAround(gap, mostGaps);
            mostGaps = kGapsOfLongScan;
        }
    }
    co_return Unit{};
}

Task<> LoopScanner::scanAll() {
    while (m_loop.scanned.nextHole(0) < endOfClosedGaps()) {
        co_await scanAround(m_loop.scanned.nextHole(0), kGapsOfLongScan);
    }
    co_return Unit{};
}

LoopScanner::MomentKey LoopScanner::keyOf(const StepMoment& moment) {
    return {moment.event.value(), moment.mark ? wire::encode(*moment.mark) : std::string()};
}

std::optional<LoopPosition> LoopScanner::positionOf(const StepMoment& moment) const {
    const Gap gap = m_past.gapAfter(moment.event.value());
    const Timeline& timeline = m_past.timeline();
    if (moment.event < timeline.firstEvent(m_loop.rank) || moment.event > timeline.lastEvent(m_loop.rank)) {
        return LoopPosition();
    }
    if (timeline.isBegin(m_loop.rank, moment.event)) {
        return LoopPosition::inCall(gap - 1);
    }
    if (!m_loop.hasBorderIn(gap)) {
        return LoopPosition{.gap = gap};
    }
    const auto known = m_positions.find(keyOf(moment));
    return known != m_positions.end() ? std::optional(known->second) : std::nullopt;
}

seek::ScanRange LoopScanner::rangeUpTo(Gap gap, const seek::Mark& mark) const {
    seek::ScanRange range = m_past.rangeOf({.first = gap, .end = gap + 1});
    range.to = {.after = range.from.before, .before = range.from.before + 2, .moment = mark};
    return range;
}

Task<> LoopScanner::locate(std::vector<StepMoment> moments) {
    for (const StepMoment& moment : moments) {
        const Gap gap = m_past.gapAfter(moment.event.value());
        const std::optional<LoopPosition> position = positionOf(moment);
        if (gap > m_loop.passes.front().head.gap) {
            const Gap start = std::min(position ? position->gap : gap, endOfClosedGaps() - 1);
            co_await scanBackFrom(start);
        }
    }
    std::erase_if(moments, [this](const StepMoment& one) { return !one.mark || positionOf(one); });
    // The moments of the seeker share a query. A stop of gdb has to be the query's own mark.
    std::map<std::string, std::vector<StepMoment>> batches;
    for (const StepMoment& moment : moments) {
        const seek::Mark& mark = moment.mark.value();
        const bool isOwn = mark.stops.size() > 0 || mark.build != 0 || mark.calls == UINT64_MAX;
        batches[isOwn ? keyOf(moment).second : std::string()].push_back(moment);
    }
    for (const auto& [key, batch] : batches) {
        LineQuestion question = m_rule.value().question(m_loop.place.file, kMostVisitsOfScan);
        std::vector<seek::ScanRange> ranges;
        for (const StepMoment& moment : batch) {
            ranges.push_back(rangeUpTo(m_past.gapAfter(moment.event.value()), moment.mark.value()));
            if (!key.empty()) {
                ranges.back().to = {};
                ranges.back().exited = false;
                question.end = moment.mark.value();
            }
        }
        const seek::LineVisits heads = co_await m_past.visit(question, ranges);
        for (std::size_t i = 0; i < batch.size(); ++i) {
            LoopPosition position{.gap = m_past.gapAfter(batch[i].event.value()),
                                  .visits = std::uint32_t(heads.ranges.at(i).visits.size())};
            if (m_loop.exit && m_loop.exit->gap == position.gap && m_loop.exit->spot) {
                const LineQuestion leaving{
                    .file = question.file, .line = m_loop.exit->line, .mostVisits = 1, .end = question.end};
                const std::vector<seek::ScanRange> one(1, ranges[i]);
                const seek::LineVisits left = co_await m_past.visit(leaving, one);
                position.isAfterExit = !left.ranges.at(0).visits.empty();
            }
            m_positions[keyOf(batch[i])] = position;
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
