#include "replay/debugger/session/inspect/stack_tree.h"

#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/describe/counted_ranks.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"

#include <QRegularExpression>

#include <unordered_map>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

StackNode& enterNode(StackNode& parent, const SourceLocation& location, bool library,
                     StackNode::Member member) {
    auto child = std::find_if(parent.children.begin(), parent.children.end(), [&](const StackNode& node) {
        return node.location.line == location.line && node.location.function == location.function &&
               node.location.file == location.file;
    });
    if (child == parent.children.end()) {
        child = parent.children.insert(child, StackNode{location, library, {}, {}});
    }
    child->members << member;
    return *child;
}

/// Names a run of library frames, outermost first, by its MPI function or else by its entry point.
QString foldedName(const QVector<mi::Frame>& run) {
    static const QRegularExpression mpi(u"^p?mpi_(\\w)(\\w*?)(_f08\\w*|_f|_+)?$"_s,
                                        QRegularExpression::CaseInsensitiveOption);
    for (const mi::Frame& frame : run) {
        if (const auto match = mpi.match(frame.function); match.hasMatch()) {
            return u"MPI_"_s + match.captured(1).toUpper() + match.captured(2).toLower();
        }
    }
    const mi::Frame& entry = run.first();
    return entry.function == u"??" && !entry.from.isEmpty() ? entry.from.section(u'/', -1) : entry.function;
}

/// gdb sometimes unwinds past a Fortran main program, depending on the symbols it has read. The ranks must
/// agree.
QVector<mi::Frame>::const_reverse_iterator outermostFrame(const QVector<mi::Frame>& frames) {
    const auto entry = std::find_if(frames.crbegin(), frames.crend(),
                                    [](const mi::Frame& frame) { return frame.function == u"main"; });
    if (entry == frames.crend()) {
        return frames.crbegin();
    }
    const bool generated = entry != frames.crbegin() && entry + 1 != frames.crend() &&
                           FrameId(*entry).language == LanguageId::Fortran;
    return generated ? entry + 1 : entry;
}

SourceLocation frameLocation(const mi::Frame& frame) {
    return {frame.fullName.isEmpty() ? frame.file : frame.fullName, frame.line, frame.function, {}};
}

QString nodeText(const SourceLocation& location) {
    return (functionLabel(location.function) + u' ' + lineText(location)).trimmed();
}

struct StackStep {
    SourceLocation location;
    bool library = false;
    FrameId frame;
};

/// The nodes of one stack, outermost first.
std::vector<StackStep> stepsOf(const QVector<mi::Frame>& frames) {
    std::vector<StackStep> steps;
    QVector<mi::Frame> run;
    const LibraryFrames isLibrary(frames);
    for (auto frame = outermostFrame(frames); frame != frames.crend(); ++frame) {
        if (isLibrary(*frame)) {
            run << *frame;
            continue;
        }
        run.clear(); // library frames that call the program, such as a thread's start, are left out
        steps.push_back({frameLocation(*frame), false, *frame});
    }
    if (!run.isEmpty()) {
        steps.push_back(steps.empty() ? StackStep{{{}, 0, u"(library code)"_s, {}}, true, {}}
                                      : StackStep{{{}, 0, foldedName(run), {}}, true, steps.back().frame});
    }
    return steps;
}

} // namespace

QString ranksText(const QVector<RankId>& ranks) {
    QVector<int> numbers;
    for (const RankId rank : ranks) {
        numbers << rank.value();
    }
    return rankSetText(numbers);
}

QVector<RankId> StackNode::ranks() const {
    QVector<RankId> all;
    for (const Member& member : members) {
        all << member.rank;
    }
    std::ranges::sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
}

QString StackNode::membersText() const {
    const QVector<RankId> all = ranks();
    return members.size() > all.size() ? u"%1 (%2 threads)"_s.arg(ranksText(all)).arg(members.size())
                                       : countedRanksText(all);
}

StackNode mergeStacks(const QVector<ThreadStack>& stacks) {
    StackNode root;
    std::unordered_map<const mi::Frame*, std::vector<StackStep>> known; // equal peeks share their frames
    for (const ThreadStack& stack : stacks) {
        if (stack.frames.isEmpty()) {
            enterNode(root, {{}, 0, u"(%1)"_s.arg(stack.problem), {}}, true, {stack.rank});
            continue;
        }
        const auto [steps, isNew] = known.try_emplace(stack.frames.constData());
        if (isNew) {
            steps->second = stepsOf(stack.frames);
        }
        StackNode* node = &root;
        for (const StackStep& step : steps->second) {
            node = &enterNode(*node, step.location, step.library, {stack.rank, stack.thread, step.frame});
        }
    }
    return root;
}

QVector<RankId> ranksIn(const StackNode& tree, const QString& place) {
    const QString function = tree.location.function;
    if (function == place || function.endsWith(u"::"_s + place) || lineText(tree.location) == place) {
        return tree.ranks();
    }
    QVector<RankId> ranks;
    for (const StackNode& child : tree.children) {
        ranks += ranksIn(child, place);
    }
    return ranks;
}

QStringList stackTreeLines(const StackNode& tree) {
    QStringList lines;
    for (const StackNode& child : tree.children) {
        lines << u"[%1] %2"_s.arg(child.membersText(), nodeText(child.location));
        for (const QString& line : stackTreeLines(child)) {
            lines << u"  "_s + line;
        }
    }
    return lines;
}

QString threadPlaceText(const ThreadStack& stack) {
    if (const mi::Frame* user = innermostUserFrame(stack.frames)) {
        return nodeText(frameLocation(*user));
    }
    return stack.frames.isEmpty() ? stack.problem : u"(library code: %1)"_s.arg(foldedName(stack.frames));
}

} // namespace stopline::replay
