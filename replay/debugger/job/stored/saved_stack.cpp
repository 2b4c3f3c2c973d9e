#include "replay/debugger/job/stored/saved_stack.h"

#include "replay/protocol/wire.h"

namespace stopline::replay {

std::optional<SavedStack> savedStackOf(const RecordedRank& rank) {
    std::optional<SavedStack> stack = wire::decode<SavedStack>(rank.stack);
    if (!stack) {
        stack = wire::decode<SavedStack>(rank.stack + wire::encode(SavedStack::Activity::Computing));
    }
    return stack && !stack->frames.empty() ? stack : std::nullopt;
}

std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event) {
    std::optional<SavedStack> stack = savedStackOf(rank);
    const bool computes =
        stack && stack->event == event.value() && stack->activity == SavedStack::Activity::Computing;
    return computes ? stack : std::nullopt;
}

} // namespace stopline::replay
