#include "replay/job/stored/saved_stack.h"

#include "gdbmi/agent/protocol/wire.h"

namespace stopline::replay {

std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event) {
    std::optional<SavedStack> stack = wire::decode<SavedStack>(rank.stack);
    return stack && stack->event == event.value() && !stack->frames.empty() ? stack : std::nullopt;
}

} // namespace stopline::replay
