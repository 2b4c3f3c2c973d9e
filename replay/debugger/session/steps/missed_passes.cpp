#include "replay/debugger/session/steps/missed_passes.h"

#include "gdbmi/source/source_file.h"
#include "replay/model/summaries/call_reader.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using Calls = RunRange::Calls;

constexpr std::uint32_t kMostSampledCalls = 64;

/// Returns the subroutine that the frame's line calls, if that happens at most once in a run of the lines
/// around it. Those are a pass of `timeLoop`, or without it the frame's whole procedure.
std::optional<QString> singleCallAt(const seek::SourceFrame& frame, std::optional<SourceLoop> timeLoop) {
    static const QRegularExpression kCall(uR"(^[\d\s]*(?:if\s*\(.*\)\s*)?call\s+(\w+))"_s);
    static const QRegularExpression kJump(uR"(\bgo\s*to\b)"_s);
    if (!source::isFortranFile(frame.file)) {
        return std::nullopt;
    }
    const std::string text = source::readText(frame.file);
    const auto repeatsLine = [&](const SourceLoop& one) {
        return one.holds(frame.line) && (!timeLoop || one.first > timeLoop->first);
    };
    if (std::ranges::any_of(sourceLoops(frame.file, text), repeatsLine)) {
        return std::nullopt;
    }
    const source::SourceFile file(text, source::formOf(frame.file, text));
    QStringList ofLine;
    for (const source::Statement& statement : file.statements()) {
        const QString code = QString::fromStdString(statement.code());
        if ((!timeLoop || timeLoop->holds(statement.firstLine())) && code.contains(kJump)) {
            return std::nullopt;
        }
        if (statement.firstLine() <= frame.line && frame.line <= statement.lastLine()) {
            ofLine << code;
        }
    }
    const QRegularExpressionMatch call = kCall.match(ofLine.value(0));
    return ofLine.size() == 1 && call.hasMatch() ? std::optional(call.captured(1)) : std::nullopt;
}

/// Returns true if a chain of plain CALL statements leads from the loop's own body to the MPI call.
bool runsOncePerPass(const seek::SourceStack& stack, const SampledLoop& loop) {
    const auto own = std::ranges::find_if(
        stack, [&loop](const seek::SourceFrame& one) { return loop.lines().holds(one.file, one.line); });
    for (auto frame = own; frame != stack.end(); ++frame) {
        const std::optional<QString> callee =
            singleCallAt(*frame, frame == own ? std::optional(loop.source) : std::nullopt);
        if (!callee) {
            return false;
        }
        if (std::next(frame) == stack.end()) {
            return callee->startsWith(u"mpi_");
        }
        if (QString::fromStdString(std::next(frame)->function).section(u':', -1) != *callee) {
            return false;
        }
    }
    return false;
}

/// The source can tell the first value of the loop's variable. A line of a peeled pass may have no stop.
bool beginsAfterFirstPass(const PastReach& reach, const SampledLoop& sampled, const StepLoop& loop) {
    const std::optional<int> firstNumber = sampled.text.firstNumber;
    return !reach.startsLate && firstNumber && sampled.text.variables == QStringList(loop.counter) &&
           loop.first() > *firstNumber;
}

/// Returns the calls of the longest pass that may stand for several ones.
Calls longestDoubtfulPass(const RankPast& past, const SampledLoop& sampled, const StepLoop& loop) {
    Calls longest;
    std::uint32_t ofPrevious = 0;
    for (auto pass = loop.passes.begin(); pass != loop.passes.end(); ++pass) {
        const Calls calls = loop.callsOf(*pass, past.timeline());
        const std::uint32_t count = calls.end - calls.first;
        bool isDoubtful = loop.counter.isEmpty();
        if (!isDoubtful && std::next(pass) != loop.passes.end()) {
            const bool isAdjacent = calls.end == std::next(pass)->head.gap;
            isDoubtful = isAdjacent && std::next(pass)->number > pass->number + 1;
        } else if (!isDoubtful) {
            // Another counter than the loop's variable can stand still while the program repeats a step.
            isDoubtful = sampled.text.variables.contains(loop.counter) && count > ofPrevious;
        }
        if (isDoubtful && count > longest.end - longest.first) {
            longest = calls;
        }
        ofPrevious = count;
    }
    return longest;
}

/// Returns those of the first calls whose MPI function comes several times among them.
std::vector<std::uint32_t> repeatedCalls(const RankPast& past, const PastReach& reach, Calls calls) {
    CallReader reader(past.timeline(), past.rank());
    std::map<trace::FunctionId, std::vector<std::uint32_t>> byFunction;
    const std::uint32_t end = std::min({calls.end, calls.first + kMostSampledCalls, reach.endCall});
    for (std::uint32_t call = std::max(calls.first, reach.firstCall); call < end; ++call) {
        byFunction[reader.details(call).function].push_back(call);
    }
    std::vector<std::uint32_t> repeated;
    for (const auto& [function, ofFunction] : byFunction) {
        if (ofFunction.size() > 1) {
            repeated.insert(repeated.end(), ofFunction.begin(), ofFunction.end());
        }
    }
    std::ranges::sort(repeated);
    return repeated;
}

} // namespace

Task<bool> headsMissPasses(RankPast past, PastReach reach, SampledLoop sampled, StepLoop loop) {
    if (!loop.isMeasured) {
        co_return false;
    }
    if (beginsAfterFirstPass(reach, sampled, loop)) {
        co_return true;
    }
    if (!source::isFortranFile(sampled.head.file)) {
        co_return false;
    }
    const std::vector<seek::WatchedLoop> none;
    const LoopBorder first = loop.passes.front().head;
    if (!reach.startsLate && sampled.firstCall < first.gap && first.line <= sampled.firstCallLine) {
        const std::vector<std::uint32_t> early(1, sampled.firstCall);
        const seek::CallSamples samples = co_await past.sample(early, none);
        if (runsOncePerPass(samples.stacks.at(0), sampled)) {
            co_return true;
        }
    }
    const std::vector<std::uint32_t> calls =
        repeatedCalls(past, reach, longestDoubtfulPass(past, sampled, loop));
    if (calls.empty()) {
        co_return false;
    }
    const seek::CallSamples samples = co_await past.sample(calls, none);
    std::map<seek::SourceStack, int> counts;
    for (const seek::SourceStack& stack : samples.stacks) {
        if (++counts[stack] == 2 && runsOncePerPass(stack, sampled)) {
            co_return true;
        }
    }
    co_return false;
}

} // namespace stopline::replay
