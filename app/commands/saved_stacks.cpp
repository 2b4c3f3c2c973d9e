#include "app/commands/saved_stacks.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/evidence/call_stack.h"
#include "replay/debugger/job/stored/saved_stack.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <map>

namespace stopline::app {

QStringList savedStackLines(const replay::RecordingFile& file) {
    std::map<QStringList, QVector<int>> ranksByStack;
    for (int rank = 0; rank < file.rankCount(); ++rank) {
        const std::optional<replay::SavedStack> stack = replay::savedStackOf(file.ranks[std::size_t(rank)]);
        if (!stack) {
            continue;
        }
        replay::CallStack frames;
        for (const peek::Frame& frame : stack->frames) {
            frames.push_back({fromNative(frame.file), frame.line, fromNative(frame.function)});
        }
        ranksByStack[replay::stackLines(frames, false)] << rank;
    }
    std::vector<std::pair<QStringList, QVector<int>>> groups(ranksByStack.begin(), ranksByStack.end());
    std::ranges::sort(groups, {},
                      [](const auto& group) { return std::pair(group.second.size(), group.second.front()); });
    QStringList lines;
    if (!groups.empty()) {
        lines << QString() << QStringLiteral("Stacks at the last save, the rarest first");
    }
    for (const auto& [frames, ranks] : groups) {
        lines << (ranks.size() == 1 ? QStringLiteral("  rank ") : QStringLiteral("  ranks ")) +
                     rankSetText(ranks);
        for (const QString& frame : frames) {
            lines << QStringLiteral("    ") + frame;
        }
    }
    return lines;
}

} // namespace stopline::app
