#include "replay/seeker/questions/path/tail_calls.h"

#include "replay/seeker/mechanisms/search/code_map.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace stopline::path {

seek::Mark passTailCalls(const seek::HistorySearch& search, const process::ProcessMemory& unpatched,
                         seek::Found call, const seek::Mark& end) {
    constexpr int kMostJumps = 8;
    seek::CodeMap code;
    for (int jumps = 0; jumps < kMostJumps; ++jumps) {
        const flow::Instruction* entry = code.at(unpatched, call.stack.front().pc);
        const seek::Function* callee = entry != nullptr && entry->branch != flow::Instruction::Branch::None
                                           ? search.image().functionAt(entry->target())
                                           : nullptr;
        if (callee == nullptr || !callee->isAuthors()) {
            break;
        }
        seek::Wanted exits;
        for (const flow::Instruction* one : code.instructionsOf(unpatched, *callee)) {
            if (one->branch == flow::Instruction::Branch::Jump && !one->fallsThrough &&
                one->target() - callee->begin >= callee->end - callee->begin) {
                exits.observed.code.push_back(one->address);
            }
        }
        std::ranges::sort(exits.observed.code);
        std::optional<seek::Found> exit =
            exits.observed.code.empty() ? std::nullopt : search.last(end, exits);
        if (!exit || exit->moment().calls < call.moment().calls) {
            break;
        }
        call = *std::move(exit);
    }
    return call.moment();
}

} // namespace stopline::path
