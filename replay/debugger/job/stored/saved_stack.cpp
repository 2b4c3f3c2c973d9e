#include "replay/debugger/job/stored/saved_stack.h"

#include "replay/protocol/positional.h"

namespace stopline::replay {

std::optional<SavedStack> savedStackOf(const RecordedRank& rank) {
    SavedStack stack;
    std::string_view rest = rank.stack;
    bool isSound = positional::take(rest, stack.event) && positional::take(rest, stack.instruction) &&
                   positional::take(rest, stack.frames);
    if (isSound && !rest.empty()) { // The chunk of release 0.6 ends before the activity.
        isSound = positional::take(rest, stack.activity);
    }
    if (!isSound || !rest.empty() || stack.frames.empty()) {
        return std::nullopt;
    }
    return stack;
}

std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event) {
    std::optional<SavedStack> stack = savedStackOf(rank);
    const bool computes =
        stack && stack->event == event.value() && stack->activity == SavedStack::Activity::Computing;
    return computes ? stack : std::nullopt;
}

} // namespace stopline::replay
