#include "replay/seeker/questions/description/instruction_list.h"

#include "replay/seeker/mechanisms/flow/instruction.h"

#include <sstream>

namespace stopline::description {

std::string listInstructions(std::string_view code, std::uint64_t address) {
    using Branch = flow::Instruction::Branch;
    std::ostringstream text;
    while (const auto one = flow::Decoder().decode(code, address)) {
        const bool jumps = one->branch == Branch::Jump;
        const flow::Argument* slot = jumps ? one->access() : nullptr;
        text << address << ' ' << one->next << ' ' << (jumps ? one->target() : 0) << ' '
             << (slot != nullptr && slot->base == 0 && slot->index == 0 ? slot->constant : 0) << ' '
             << one->fallsThrough << ' ' << (one->branch != Branch::None || one->name == "ud2") << ' '
             << one->repeated << '\n';
        code.remove_prefix(one->next - address);
        address = one->next;
    }
    return text.str();
}

} // namespace stopline::description
