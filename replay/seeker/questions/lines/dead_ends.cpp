#include "replay/seeker/questions/lines/dead_ends.h"

#include <algorithm>

namespace stopline::seek {

bool DeadEnds::beginAt(Address code) {
    constexpr int kMostInstructions = 200;
    for (int count = 0; count < kMostInstructions; ++count) {
        const flow::Instruction* one = m_code.at(m_memory, code);
        if (one == nullptr || m_statement.lower_bound(code) != m_statement.lower_bound(one->next) ||
            one->branch == flow::Instruction::Branch::Return) {
            return false;
        }
        if (one->branch == flow::Instruction::Branch::Call && neverReturns(*one)) {
            return true;
        }
        if (one->branch == flow::Instruction::Branch::Jump && (one->fallsThrough || one->target() == 0)) {
            return false;
        }
        code = one->branch == flow::Instruction::Branch::Jump ? one->target() : one->next;
    }
    return false;
}

bool DeadEnds::neverReturns(const flow::Instruction& call) {
    const Function* callee = call.target() != 0 ? m_image.functionAt(call.target()) : nullptr;
    if (callee == nullptr) {
        const std::string file = m_image.files().fileAt(call.address);
        return m_fatalCalls.try_emplace(file, m_memory.pid(), call.address)
            .first->second.includes(call.address);
    }
    const auto canLeave = [callee](const flow::Instruction* one) {
        return one->branch == flow::Instruction::Branch::Return ||
               (one->branch == flow::Instruction::Branch::Jump &&
                (one->target() < callee->begin || one->target() >= callee->end));
    };
    // A statement of another function can be reached through this very call.
    const bool isBesideStatement = std::ranges::any_of(m_statement, [&](Address own) {
        return m_image.functionAt(own) == m_image.functionAt(call.address);
    });
    return isBesideStatement && std::ranges::none_of(m_code.instructionsOf(m_memory, *callee), canLeave);
}

} // namespace stopline::seek
