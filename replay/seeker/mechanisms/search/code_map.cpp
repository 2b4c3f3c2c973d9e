#include "replay/seeker/mechanisms/search/code_map.h"

#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"

#include <algorithm>

namespace stopline::seek {

namespace {

bool isPlainStore(const flow::Instruction& one) {
    const auto isMemory = [](const flow::Argument& each) {
        return !each.writes || each.kind == flow::Argument::Kind::Memory;
    };
    const auto isFlags = [](const flow::Argument& each) { return each.base == flow::conditionRegister().at; };
    const flow::Argument* memory = one.access();
    return memory != nullptr && !one.name.starts_with('f') && memory->writes &&
           !flow::isVector(memory->index) && std::ranges::all_of(one.arguments, isMemory) &&
           std::ranges::all_of(one.implicitWrites, isFlags) &&
           (one.implicitReads.empty() || one.implicitWrites.empty());
}

} // namespace

const flow::Instruction* CodeMap::at(const process::ProcessMemory& memory, Address address) {
    auto known = m_instructions.find(address);
    if (known == m_instructions.end()) {
        known = m_instructions
                    .emplace(address,
                             m_decoder.decode(
                                 DetourView(memory).code(address, processor::kLongestInstruction), address))
                    .first;
    }
    return known->second ? &*known->second : nullptr;
}

std::vector<const flow::Instruction*> CodeMap::instructionsOf(const process::ProcessMemory& memory,
                                                              const Function& function) {
    std::vector<const flow::Instruction*> all;
    for (Address address = function.begin; address < function.end;) {
        if (const flow::Instruction* instruction = at(memory, address)) {
            address = all.emplace_back(instruction)->next;
        } else {
            address = after(memory, function, address);
        }
    }
    return all;
}

Address CodeMap::after(const process::ProcessMemory& memory, const Function& function, Address address) {
    if (const flow::Instruction* instruction = at(memory, address)) {
        return instruction->next;
    }
    const auto row = std::ranges::upper_bound(function.rows, address, {}, &Row::address); // starts at one
    return row != function.rows.end() ? row->address : function.end;
}

std::vector<Address> CodeMap::regionStarts(const process::ProcessMemory& memory, const Function& function) {
    std::set<Address> starts{function.begin};
    for (const flow::Instruction* one : instructionsOf(memory, function)) {
        // An unconditional jump mostly returns from a rare case that the compiler has moved out of the way.
        if (one->branch == flow::Instruction::Branch::Jump && one->fallsThrough &&
            one->target() >= function.begin && one->target() <= one->address) {
            starts.insert({one->target(), one->next});
        }
    }
    starts.erase(function.end);
    return {starts.begin(), starts.end()};
}

std::vector<Address> CodeMap::writersOf(const process::ProcessMemory& memory, const Function& function,
                                        const std::vector<flow::Part>& registers) {
    const auto isWanted = [&registers](const flow::Part& written) {
        return std::ranges::any_of(registers,
                                   [&written](const flow::Part& one) { return one.overlaps(written); });
    };
    std::vector<Address> writers;
    for (Address address = function.begin; address < function.end;
         address = after(memory, function, address)) {
        const flow::Instruction* one = at(memory, address);
        if (one == nullptr || std::ranges::any_of(flow::registersWrittenBy(*one), isWanted)) {
            writers.push_back(address);
        }
    }
    return writers;
}

Address CodeMap::storeBefore(const process::ProcessMemory& memory, const Function& function, Address end) {
    const std::vector<const flow::Instruction*> all = instructionsOf(memory, function);
    const auto found = std::ranges::find(all, end, &flow::Instruction::next);
    return found != all.end() && isPlainStore(**found) ? (*found)->address : 0;
}

Address CodeMap::callBefore(const process::ProcessMemory& memory, Address returnAddress) {
    const Address size = processor::kLongestInstruction;
    return m_decoder.callBefore(memory.read(returnAddress - size, size), returnAddress);
}

bool isOptimisedAt(debuginfo::ProcessImage& image, Address code) try {
    return expression::Scope::ofCondition(image, code).optimised;
} catch (const expression::Unsupported&) {
    return false;
}

Address statementStart(const Function& function, Address code) {
    const Row& own = function.rowAt(code);
    const Row* first = &own;
    while (first != function.rows.data() && first->address > function.body &&
           std::prev(first)->file == own.file && std::prev(first)->line >= own.line) {
        --first;
    }
    return first->address;
}

} // namespace stopline::seek
