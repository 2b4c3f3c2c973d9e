#include "replay/seeker/questions/bounds/address_flow.h"

#include <algorithm>
#include <utility>

namespace stopline::bounds {

AddressFlow::AddressFlow(const std::map<Address, std::string>& code, const Reader& read, FlowContext& context)
    : m_context(context) {
    static const flow::Decoder decoder;
    for (const auto& [begin, bytes] : code) {
        for (Address at = begin; at < begin + bytes.size(); at = m_instructions.back().next) {
            std::optional<flow::Instruction> one =
                decoder.decode(std::string_view(bytes).substr(at - begin), at);
            if (!one) {
                return;
            }
            m_instructions.push_back(*std::move(one));
        }
    }
    if (!startsInstruction(context.entry)) {
        return;
    }
    findBlocks(read);
    orderBlocks();
    for (std::size_t known = SIZE_MAX;
         std::exchange(known, context.escaped.size()) != context.escaped.size();) {
        solve();
    }
}

bool AddressFlow::startsInstruction(Address address) const {
    return std::ranges::binary_search(m_instructions, address, {}, &flow::Instruction::address);
}

/// The table is the nearest earlier constant at which addresses of this function lie, or distances to them.
std::vector<Address> AddressFlow::casesOf(std::size_t jump, const Reader& read) const {
    std::vector<Address> cases;
    for (std::size_t i = jump + 1; i-- > 0 && cases.empty();) {
        const std::vector<flow::Argument>& operands = m_instructions[i].arguments;
        const auto table = std::ranges::find(operands, flow::Argument::Kind::Memory, &flow::Argument::kind);
        if (table == operands.end() || table->base != 0 || (table->index == 0 && table->reads)) {
            continue;
        }
        const std::uint64_t size = table->index != 0 ? sizeof(Address) : sizeof(std::int32_t);
        while (true) {
            Address entry = 0;
            read(table->constant + size * cases.size(), size).copy(reinterpret_cast<char*>(&entry), size);
            entry = table->index != 0 ? entry : table->constant + Address(std::int32_t(entry));
            if (!startsInstruction(entry)) {
                break;
            }
            cases.push_back(entry);
        }
    }
    return cases;
}

void AddressFlow::findBlocks(const Reader& read) {
    std::map<std::size_t, std::vector<Address>> jumps;
    for (std::size_t i = 0; i < m_instructions.size(); ++i) {
        if (const flow::Instruction& one = m_instructions[i]; one.branch == flow::Instruction::Branch::Jump) {
            jumps[i] = one.target() != 0 ? std::vector{one.target()} : casesOf(i, read);
            m_targets.insert(jumps[i].begin(), jumps[i].end());
        }
    }
    for (std::size_t first = 0, i = 0; i < m_instructions.size(); ++i) {
        const flow::Instruction& one = m_instructions[i];
        const bool goesOn = one.fallsThrough && one.next != m_context.entry &&
                            i + 1 < m_instructions.size() && m_instructions[i + 1].address == one.next;
        if (goesOn && !jumps.contains(i) && !isJumpTarget(one.next)) {
            continue;
        }
        Block& block = m_blocks[m_instructions[first].address] = {first, i + 1, jumps[i]};
        std::erase_if(block.successors, [this](Address target) { return !startsInstruction(target); });
        if (goesOn) {
            block.successors.push_back(one.next);
        }
        first = i + 1;
    }
}

void AddressFlow::orderBlocks() {
    std::size_t count = 0;
    for (std::vector<std::pair<Block*, std::size_t>> path{{&m_blocks.at(m_context.entry), 0}};
         !path.empty();) {
        auto& [block, next] = path.back();
        block->order = SIZE_MAX;
        if (next == block->successors.size()) {
            block->order = ++count;
            path.pop_back();
        } else if (Block& successor = m_blocks.at(block->successors[next++]); successor.order == 0) {
            path.emplace_back(&successor, 0);
        }
    }
}

void AddressFlow::solve() {
    for (auto& [address, block] : m_blocks) {
        block.state.reset();
    }
    Block& entry = m_blocks.at(m_context.entry);
    entry.state = ValueState::entered(m_context);
    for (std::map<std::size_t, Block*, std::greater<>> work{{entry.order, &entry}}; !work.empty();) {
        const Block& block = *work.extract(work.begin()).mapped();
        ValueState state = block.state.value_or(ValueState());
        for (std::size_t i = block.first; i < block.end; ++i) {
            state.step(m_instructions[i], m_context);
        }
        for (const Address address : block.successors) {
            Block& next = m_blocks.at(address);
            if (!next.state) {
                next.state = state;
            } else if (!next.state->join(state, next.order >= block.order)) {
                continue;
            }
            work[next.order] = &next;
        }
    }
}

void AddressFlow::forEach(const Visitor& visit) {
    for (const auto& [address, block] : m_blocks) {
        std::optional<ValueState> state = block.state;
        for (std::size_t i = block.first; state && i < block.end; ++i) {
            visit(m_instructions[i], *state);
            state->step(m_instructions[i], m_context);
        }
    }
}

} // namespace stopline::bounds
