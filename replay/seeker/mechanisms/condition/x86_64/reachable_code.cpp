#include "replay/seeker/mechanisms/condition/x86_64/reachable_code.h"

#include <algorithm>
#include <deque>

namespace stopline::condition {

namespace {

using seek::Address;
using Course = translation::SourceInstruction::Flow;

bool isAmong(int opcode, std::initializer_list<int> opcodes) {
    return std::ranges::count(opcodes, opcode) != 0;
}

bool pushesWord(const ReachableCode::Instruction& one) {
    return one.flow == Course::Call || one.flow == Course::IndirectCall || one.opcode >> 3 == 0x50 >> 3 ||
           isAmong(one.opcode, {0x68, 0x6a, 0x9c}) || (one.opcode == 0xff && (one.reg & 7) == 6);
}

/// String stores, enter, stores to an absolute address, and all with an irregular memory operand.
bool mayStoreElsewhere(const ReachableCode::Instruction& one) {
    // lea, prefetches, no-ops, and the loads and comparisons of thread-local words.
    const bool storesNothing = isAmong(one.opcode, {0x8d, 0x10d, 0x118, 0x11f, 0x8b, 0x2b, 0x33, 0x3b});
    return isAmong(one.opcode, {0xa2, 0xa3, 0xa4, 0xa5, 0xaa, 0xab, 0xc8, 0x1f7}) ||
           (one.flow == Course::Plain && one.memory && one.accessBytes == 0 && !storesNothing);
}

} // namespace

std::optional<StoreOperand> storeOf(const translation::SourceInstruction& one) {
    if (pushesWord(one)) {
        return StoreOperand{{translation::Rsp, -8}, 8};
    }
    return one.memory && one.writes ? std::optional(StoreOperand{*one.memory, one.accessBytes})
                                    : std::nullopt;
}

ReachableCode::ReachableCode(const seek::CopyRequest& request) : m_request(request) {
    constexpr std::size_t kMostInstructions = 2500;
    std::deque<std::pair<Address, Address>> open{{request.start, 0}}; // with its function
    for (; !open.empty() && m_instructions.size() < kMostInstructions; open.pop_front()) {
        for (auto [at, function] = open.front(); !m_instructions.contains(at);) {
            const Instruction one = decode(at);
            if (!canCopy(one)) {
                break;
            }
            m_instructions.emplace(at, one);
            const bool calls = one.flow == Course::Call || one.flow == Course::IndirectCall;
            if (calls) {
                m_returns[one.target].insert(one.next());
            }
            if (one.flow == Course::Return) {
                m_functions[at] = function;
            } else if (one.flow != Course::Plain) {
                open.emplace_back(one.target, calls ? one.target : function);
            }
            if (!one.fallsThrough() && !calls) {
                break;
            }
            at = one.next();
        }
    }
}

ReachableCode::Instruction ReachableCode::decode(Address address) {
    constexpr Address kBlock = 1024;
    const auto [block, isNew] = m_blocks.try_emplace(address / kBlock);
    if (isNew) {
        block->second = m_request.read(address / kBlock * kBlock, kBlock + processor::kLongestInstruction);
    }
    const std::string_view code = block->second;
    Instruction one =
        Instruction::decode(m_decoder, code.substr(std::min(address % kBlock, code.size())), address);
    if ((one.flow == Course::IndirectCall || one.flow == Course::IndirectJump) && one.memory &&
        one.memory->relative) {
        m_request.read(Address(one.memory->displacement), sizeof one.target)
            .copy(reinterpret_cast<char*>(&one.target), sizeof one.target);
    }
    return one;
}

bool ReachableCode::canCopy(const Instruction& one) const {
    const bool isSampled = m_request.logged.samples.contains(one.address);
    const bool isLogged = isSampled || m_request.logged.goal == seek::Trigger::code(one.address);
    // A logged instruction must not leave the copy once it has logged its hit.
    if ((!isSampled && !m_request.mayCopy(one.address)) ||
        (watchesStores() && (mayStoreElsewhere(one) || (isLogged && storeOf(one))))) {
        return false;
    }
    switch (one.flow) {
    case Course::Plain:
        return !isAmong(one.opcode, {0xcc, 0xcd, 0xf1}) &&
               (!isSampled || !one.memory || one.accessBytes != 0);
    case Course::Branch:
        return true;
    case Course::Jump: // a detour's jump leads out of the copiable code
    case Course::Call:
        return m_request.mayCopy(one.target) || m_request.logged.samples.contains(one.target);
    case Course::IndirectJump:
    case Course::IndirectCall:
        return !isLogged && one.target != 0 && m_request.mayCopy(one.target);
    case Course::Return:
        return !isLogged && one.target == 0;
    default:
        return false;
    }
}

std::set<Address> ReachableCode::returnsOf(Address address) const {
    const auto found = m_returns.find(m_functions.at(address));
    return found != m_returns.end() ? found->second : std::set<Address>();
}

} // namespace stopline::condition
