#include "replay/seeker/questions/lines/do_loop_exits.h"

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

bool DoLoopExits::contains(const Function& function, Address code) {
    const bool isOneByte = function.rowAt(code).address == code && function.rowAt(code + 1).address != code;
    if (!isOneByte || !source::isFortranFile(*function.rowAt(code).file)) {
        return false;
    }
    const auto [exits, isNew] = m_exits.try_emplace(&function);
    if (isNew) {
        // Only the test of a DO loop makes a number of its comparison before it jumps.
        CodeMap map;
        const std::vector<const flow::Instruction*> all = map.instructionsOf(m_memory, function);
        for (std::size_t i = 3; i < all.size(); ++i) {
            if (all[i - 3]->name.starts_with("set") && all[i - 2]->name == "movzx" &&
                all[i - 1]->name == "test") {
                exits->second.insert(all[i]->target());
            }
        }
    }
    return exits->second.contains(code);
}

} // namespace stopline::seek
