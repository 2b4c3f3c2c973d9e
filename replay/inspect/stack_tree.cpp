#include "replay/inspect/stack_tree.h"

#include "replay/describe/words.h"
#include "replay/job/user_frames.h"

#include <QRegularExpression>

#include <set>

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
    return (location.function + u' ' + lineText(location)).trimmed();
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
    std::set<RankId> all;
    for (const Member& member : members) {
        all.insert(member.rank);
    }
    return {all.begin(), all.end()};
}

QString StackNode::membersText() const {
    const QVector<RankId> all = ranks();
    return ranksText(all) +
           (members.size() > all.size() ? u" (%1 threads)"_s.arg(members.size()) : QString());
}

StackNode mergeStacks(const QVector<ThreadStack>& stacks) {
    StackNode root;
    for (const ThreadStack& stack : stacks) {
        if (stack.frames.isEmpty()) {
            enterNode(root, {{}, 0, u"(%1)"_s.arg(stack.problem), {}}, true, {stack.rank});
            continue;
        }
        StackNode* node = &root;
        FrameId own;
        QVector<mi::Frame> run;
        const LibraryFrames isLibrary(stack.frames);
        for (auto frame = outermostFrame(stack.frames); frame != stack.frames.crend(); ++frame) {
            if (isLibrary(*frame)) {
                run << *frame;
                continue;
            }
            run.clear(); // library frames that call the program, such as a thread's start, are left out
            own = *frame;
            node = &enterNode(*node, frameLocation(*frame), false, {stack.rank, stack.thread, own});
        }
        if (!run.isEmpty()) {
            enterNode(*node, {{}, 0, node == &root ? u"(library code)"_s : foldedName(run), {}}, true,
                      {stack.rank, stack.thread, own});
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
