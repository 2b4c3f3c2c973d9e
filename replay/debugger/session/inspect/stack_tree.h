// The stacks of many ranks and threads, merged into one tree.
#pragma once

#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/api/thread_api.h"

namespace stopline::replay {

struct StackNode {
    struct Member {
        RankId rank{0};
        int thread = 0;
        FrameId frame = {};
    };
    SourceLocation location;
    bool library = false; ///< The node stands for a run of library frames, or for ranks without a stack.
    QVector<Member> members;
    std::vector<StackNode> children; ///< These are the callees, in the order of their first ranks.

    [[nodiscard]] QVector<RankId> ranks() const;
    /// "0-3,7", or "0-3 (8 threads)".
    [[nodiscard]] QString membersText() const;
};

/// The root has no location. Frames merge if function, file and line are equal.
[[nodiscard]] StackNode mergeStacks(const QVector<ThreadStack>& stacks);
/// The ranks below all nodes with this function or FILE:LINE.
[[nodiscard]] QVector<RankId> ranksIn(const StackNode& tree, const QString& place);
[[nodiscard]] QStringList stackTreeLines(const StackNode& tree);
/// "work solver.c:12", or the library function of a thread that runs none of the program's code.
[[nodiscard]] QString threadPlaceText(const ThreadStack& stack);
/// "0-3,7"
[[nodiscard]] QString ranksText(const QVector<RankId>& ranks);

} // namespace stopline::replay
