#include "replay/analyses/explain/inquest/parted_stacks.h"

#include "replay/analyses/explain/inquest/frame_values.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Fact;

namespace {

/// The different lines of the outermost function in which the ranks part. If they are at the same line in
/// all functions that they share, the innermost of those.
std::vector<const StackNode*> partingNodes(const StackNode& tree) {
    std::vector<const StackNode*> nodes;
    for (const StackNode* node = &tree; nodes.size() <= 1; node = nodes.front()) {
        std::vector<const StackNode*> callees;
        for (const StackNode& child : node->children) {
            if (!child.library) {
                callees.push_back(&child);
            }
        }
        if (callees.empty() || std::ranges::any_of(callees, [&callees](const StackNode* one) {
                return one->location.function != callees.front()->location.function;
            })) {
            break;
        }
        nodes = callees;
    }
    return nodes;
}

/// Takes them from the nodes in turn. In a large job, each one costs the start of a gdb.
std::vector<StackNode::Member> representativesOf(const std::vector<const StackNode*>& nodes) {
    constexpr qsizetype kMostRanks = 8;
    std::vector<StackNode::Member> chosen;
    for (qsizetype i = 0; i < kMostRanks; ++i) {
        for (const StackNode* node : nodes) {
            if (i < node->members.size() && std::ssize(chosen) < kMostRanks) {
                chosen.push_back(node->members[i]);
            }
        }
    }
    std::ranges::sort(chosen, {}, &StackNode::Member::rank);
    return chosen;
}

/// Every rank reads the same expressions: those around all of the lines.
Task<FrameValues> valuesAround(Inquest& inquest, StackNode::Member member,
                               const std::vector<const StackNode*>& nodes) {
    constexpr std::size_t kMostLines = 3;
    RankFrame at{member.rank, member.frame, {}};
    if (at.frame.level < 0) {
        at.frame = co_await inquest.session.inspector.findFrame(at.rank, nodes.front()->location.function);
    }
    FrameValues values;
    if (at.frame.level < 0) {
        co_return values;
    }
    for (std::size_t i = 0; i < std::min(nodes.size(), kMostLines); ++i) {
        at.location = nodes[i]->location;
        const FrameValues tested = co_await operandsOfConditions(inquest, at);
        addNewValues(values, tested);
    }
    const FrameValues variables = co_await variablesOfFrame(inquest, at, false);
    addNewValues(values, variables);
    co_return values;
}

/// Addresses differ between processes in any case.
QString withoutAddresses(QString text) {
    static const QRegularExpression kAddress(uR"(0x[0-9a-f]{5,}( <[^<>]*>)?)"_s);
    return text.replace(kAddress, u"(address)"_s);
}

QStringList differingValues(const QVector<RankId>& ranks, const std::vector<Result<FrameValues>>& read) {
    constexpr qsizetype kWidth = 40;
    FrameValues names;
    QHash<QString, QVector<RankAnswer>> answers;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        const FrameValues values = read[std::size_t(i)] ? read[std::size_t(i)].value() : FrameValues();
        addNewValues(names, values);
        for (const Fact::Value& one : values) {
            answers[one.expression].append({ranks[i], withoutAddresses(one.text)});
        }
    }
    QStringList lines;
    for (const Fact::Value& name : std::as_const(names)) {
        QStringList parts;
        for (const AnswerGroup& group : groupAnswers(answers[name.expression])) {
            parts << u"[%1] %2"_s.arg(ranksText(group.ranks),
                                      explain::elided(group.text.simplified(), kWidth)) +
                         (group.doubts.isEmpty() ? QString() : u" <%1>"_s.arg(group.doubt()));
        }
        if (parts.size() > 1) {
            lines << u"%1 = %2"_s.arg(name.expression, parts.join(u", ")) +
                         (name.line != 0 ? u"  (tested in line %1)"_s.arg(name.line) : QString());
        }
    }
    return lines;
}

} // namespace

Task<> addPartedStacks(Inquest& inquest) {
    constexpr qsizetype kMostTreeLines = 60;
    constexpr qsizetype kMostVariables = 10;
    const QVector<ThreadStack> stacks = co_await inquest.session.threads.collectStacks(
        everyRank(inquest.session.ranks), Threads::SelectedForMerging);
    const StackNode tree = mergeStacks(stacks);
    std::vector<Fact>& facts = inquest.result.facts;
    facts.push_back({Fact::Kind::Stacks,
                     u"The stacks of all ranks:"_s,
                     {},
                     explain::firstLinesOf(stackTreeLines(tree), kMostTreeLines),
                     {u"stacks"_s}});

    const std::vector<const StackNode*> nodes = partingNodes(tree);
    if (nodes.empty() || !nodes.front()->location.known()) {
        co_return Unit{};
    }
    const QString function = functionLabel(nodes.front()->location.function);
    Fact parting{Fact::Kind::Parting, nodes.size() > 1 ? u"The stacks part in %1:"_s.arg(function)
                                                       : u"The stacks agree down to this line:"_s};
    parting.commands = {u"stacks"_s};
    qsizetype members = 0;
    for (const StackNode* node : nodes) {
        parting.frames.append(
            {u"[%1]"_s.arg(node->membersText()), node->location, inquest.statementAt(node->location)});
        members += node->members.size();
    }
    if (members < 2) {
        co_return Unit{};
    }
    facts.push_back(parting);

    QVector<RankId> ranks;
    std::vector<Task<FrameValues>> tasks;
    for (const StackNode::Member& member : representativesOf(nodes)) {
        ranks << member.rank;
        tasks.push_back(valuesAround(inquest, member, nodes));
    }
    const std::vector<Result<FrameValues>> read = co_await allOf(tasks);
    if (const QStringList lines = differingValues(ranks, read); !lines.isEmpty()) {
        facts.push_back({Fact::Kind::Variables,
                         u"In %1, these values differ now between %2:"_s.arg(function, ranksPhrase(ranks)),
                         {},
                         explain::firstLinesOf(lines, kMostVariables),
                         {u"across EXPRESSION"_s}});
    }
    co_return Unit{};
}

} // namespace stopline::replay
