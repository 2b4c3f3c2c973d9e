#include "replay/analyses/explain/inquest/facts.h"

#include "replay/analyses/explain/inquest/frame_values.h"
#include "replay/analyses/explain/inquest/parted_stacks.h"
#include "replay/analyses/explain/plans/nan_signs.h"
#include "replay/debugger/job/frames/user_frames.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Fact;

namespace {

/// The last few of each stream. A runtime's backtrace or the launcher's report would push the message out.
QStringList lastLinesOf(const OutputLog& output, RankId rank) {
    constexpr int kMostLines = 4;
    static const QRegularExpression kBacktrace(
        uR"(^(#\d+ +0x|\tat |Could not print backtrace|Error termination\. Backtrace|[-=]{74,}$|\s*$))"_s);
    static const QRegularExpression kLauncher(
        uR"(^(Primary job +term|MPI_ABORT was invoked|(mpirun|mpiexec|prterun) (noticed|detected)|= +BAD TERM))"_s);
    std::map<int, int> counts;
    QStringList lines;
    for (const OutputLog::Printed& line : std::views::reverse(output.lines())) {
        if (rank.value() < 0 && QString::fromUtf8(line.text).contains(kLauncher)) {
            counts.clear();
            lines.clear();
        } else if (line.rank == rank && counts[line.stream] < kMostLines &&
                   !QString::fromUtf8(line.text).contains(kBacktrace)) {
            ++counts[line.stream];
            lines.prepend(QString::fromUtf8(line.text));
        }
    }
    return lines;
}

/// Often only one rank prints the message, and another one is the first to abort.
std::vector<Fact> lastMessages(const Inquest& inquest) {
    const OutputLog& output = inquest.session.queries.output();
    const auto last = std::find_if(output.lines().rbegin(), output.lines().rend(),
                                   [&inquest](const auto& one) { return inquest.isProgramOutput(one); });
    if (last == output.lines().rend()) {
        return {};
    }
    std::vector<Fact> facts;
    for (const RankId rank : {inquest.ending.failed ? inquest.ending.failed->rank : RankId(0), last->rank}) {
        const QStringList lines = lastLinesOf(output, rank);
        if (!lines.isEmpty() && (facts.empty() || facts.back().lines != lines)) {
            facts.push_back({Fact::Kind::Message,
                             u"The last output of %1:"_s.arg(rank.value() < 0 ? u"the job"_s
                                                                              : u"rank "_s + rankText(rank)),
                             {},
                             lines,
                             {rank.value() < 0 ? u"output"_s : u"output "_s + rankText(rank)}});
        }
    }
    return facts;
}

SourceLocation placeOfFrame(const mi::Frame& frame) {
    return {frame.fullName.isEmpty() ? frame.file : frame.fullName, frame.line, frame.function, frame.from};
}

/// The library functions in which the stack ends, outermost first.
QString enteredText(const QVector<mi::Frame>& frames) {
    constexpr qsizetype kMostNames = 4;
    QStringList names;
    for (const mi::Frame& frame : frames) {
        if (frame.function != u"??" && !frame.function.startsWith(u"stopline")) {
            names.prepend(frame.function.section(u'(', 0, 0).replace(u"PMPI_"_s, u"MPI_"_s));
        }
    }
    names.removeDuplicates();
    return names.isEmpty() ? QString() : u", inside "_s + names.mid(0, kMostNames).join(u" > ");
}

QString allocatorAmong(const QVector<mi::Frame>& frames) {
    static const QRegularExpression kAllocator(
        u"^(?:__GI_)?(?:__libc_)?(malloc|calloc|realloc|c?free|memalign|posix_memalign|aligned_alloc)$"_s);
    for (const mi::Frame& frame : frames) {
        if (const QRegularExpressionMatch match = kAllocator.match(frame.function); match.hasMatch()) {
            return match.captured(1);
        }
    }
    return {};
}

Task<> addFailedStack(Inquest& inquest, RankId rank) {
    constexpr qsizetype kMostFrames = 24;
    QVector<mi::Frame> frames = co_await framesOfRank(inquest, rank);
    inquest.failedAllocator = inquest.ending.signal != 0 ? allocatorAmong(frames) : QString();
    const auto isForeign = [isLibrary = LibraryFrames(frames)](const mi::Frame& one) {
        return !one.interpreted && isLibrary(one);
    };
    if (const auto entry = std::ranges::find(frames, u"main"_s, &mi::Frame::function);
        entry != frames.end() && !frames.last().interpreted) {
        frames.resize(entry - frames.begin() + 1);
    }
    QString entered;
    if (const auto own = std::ranges::find_if_not(frames, isForeign); own != frames.end()) {
        const bool isRaised = own->interpreted && inquest.ending.signal == 0;
        entered = isRaised ? QString() : enteredText(frames.first(own - frames.begin()));
        frames.removeIf(isForeign);
    }
    Fact& fact = inquest.result.facts.emplace_back(
        Fact{.kind = Fact::Kind::Stack,
             .text = u"Rank %1 has stopped here%2:"_s.arg(rankText(rank), entered),
             .commands = {u"stack full "_s + rankText(rank)}});
    if (frames.size() > kMostFrames) {
        fact.lines << u"Further frames follow; the verb `where` lists them."_s;
        frames.resize(kMostFrames);
    }
    for (const mi::Frame& frame : std::as_const(frames)) {
        fact.frames.append({u"#%1"_s.arg(fact.frames.size()), placeOfFrame(frame),
                            inquest.statementAt(placeOfFrame(frame))});
    }
    for (qsizetype i = 0; i < frames.size(); ++i) {
        const RankFrame at{rank, frames[i], fact.frames[i].location};
        if (at.location.known()) {
            const FrameValues operands = co_await operandsOfLine(inquest, at);
            fact.frames[i].values = operands;
        }
    }
    co_return Unit{};
}

Task<> addStacks(Inquest& inquest) {
    const std::optional<RankView> failed = inquest.ending.failed;
    if (failed && failed->phase == RankPhase::Stopped) {
        co_await addFailedStack(inquest, failed->rank);
    }
    // MPI also reports an error when the ranks are in different calls.
    if (!failed || failed->why == StopWhy::MpiError || inquest.ending.kind == explain::Symptom::Killed) {
        co_await addPartedStacks(inquest);
    }
    co_return Unit{};
}

} // namespace

Task<> gatherFacts(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.25;
    if (inquest.ending.kind == explain::Symptom::None) {
        co_return Unit{};
    }
    inquest.setActivity(u"reading the stacks"_s);
    co_await inquest.orNote(inquest.within(kShareOfBudget, addStacks(inquest)),
                            u"The stacks and their values are incomplete: ");
    // Output can arrive after the stop, so it is read last.
    std::vector<Fact>& facts = inquest.result.facts;
    const std::vector<Fact> messages = lastMessages(inquest);
    facts.insert(facts.begin(), messages.begin(), messages.end());
    if (const auto printed = printedNans(inquest, "nan", 1);
        !printed.empty() && hasNanInNumberPlace(printed.front().text)) {
        facts.push_back(printed.front().fact());
    }
    co_return Unit{};
}

} // namespace stopline::replay
