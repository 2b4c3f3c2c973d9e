#include "replay/seeker/mechanisms/condition/x86_64/displaced_code.h"

#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"

#include <algorithm>
#include <cstring>
#include <set>

namespace stopline::condition {

namespace {

using expression::Unsupported;
using translation::Assembler;
using translation::SourceInstruction;
using Flow = SourceInstruction::Flow;

std::vector<SourceInstruction> decodeFunction(const Site& site) {
    const flow::Decoder decoder;
    std::vector<SourceInstruction> all;
    for (const auto& [begin, code] : site.function) {
        for (Address at = begin; at < begin + code.size(); at = all.back().next()) {
            all.push_back(SourceInstruction::decode(decoder, std::string_view(code).substr(at - begin), at));
            if (all.back().flow == Flow::Unknown) {
                throw Unsupported("the function has an unknown instruction");
            }
        }
    }
    return all;
}

void emitJump(Assembler& out, Assembler::Bytes opcode, Address target) {
    out.emit(opcode);
    out.emit(distanceBytes(out.here() + 4, target));
}

} // namespace

std::string distanceBytes(Address from, Address to) {
    const auto distance = static_cast<std::int64_t>(to - from);
    return distance == static_cast<std::int32_t>(distance)
               ? translation::bytesOf(to - from, 4)
               : throw Unsupported("there is no free memory near the code");
}

DisplacedCode::DisplacedCode(const Site& site) {
    const std::vector<SourceInstruction> all = decodeFunction(site);
    auto one = std::ranges::find(all, site.address, &SourceInstruction::address);
    for (Address at = site.address; at < site.address + Assembler::kJumpBytes; at = one++->next()) {
        if (one == all.end() || one->address != at ||
            (at != site.address && !m_instructions.back().fallsThrough())) {
            throw Unsupported("the code at the breakpoint is too short for a jump");
        }
        if (one->flow == Flow::CountBranch || one->flow == Flow::SystemCall ||
            one->flow == Flow::IndirectCall || one->flow == Flow::Halt) {
            throw Unsupported("an instruction at the breakpoint cannot be moved");
        }
        m_instructions.push_back(*one);
    }
    checkEntries(site, all);
    checkDetours(site);
}

/// A detour comes back right after its instruction, and a thread may be in it. Its jump can also include the
/// bytes that follow.
void DisplacedCode::checkDetours(const Site& site) {
    const Address first = site.address - processor::kLongestInstruction;
    for (const auto& patch : seek::DetourView(site.read).patchesIn(first, end() - first)) {
        if (patch.site < site.address ? patch.jumpEnd > site.address : patch.resume != end()) {
            throw Unsupported("a logged atomic instruction is in the way; STOPLINE_ATOMICS=off avoids that");
        }
        m_pad = patch.resume == end() ? patch.pad : 0;
    }
}

bool DisplacedCode::isInside(Address address) const {
    return address > m_instructions.front().address && address < m_instructions.back().next();
}

/// An entry is an address, or a distance from the table.
bool DisplacedCode::tableLeadsInside(Address table, std::string_view contents) const {
    for (std::size_t at = 0; at + 4 <= contents.size(); at += 4) {
        std::int32_t distance = 0;
        Address address = 0;
        std::memcpy(&distance, &contents[at], sizeof distance);
        contents.copy(reinterpret_cast<char*>(&address), sizeof address, at);
        if (isInside(table + static_cast<Address>(distance)) || isInside(address)) {
            return true;
        }
    }
    return false;
}

/// FlowGraph would not do: it guesses the targets of a switch, and leaves out the handlers of exceptions.
void DisplacedCode::checkEntries(const Site& site, const std::vector<SourceInstruction>& all) const {
    constexpr std::uint64_t kLongestTable = 1 << 16; // its end is not known
    const bool switches = m_instructions.size() > 1 &&
                          std::ranges::count(all, Flow::IndirectJump, &SourceInstruction::flow) != 0;
    std::set<Address> tables;
    bool entered = false;
    for (const SourceInstruction& one : all) {
        entered = entered || (one.flow != Flow::Return && isInside(one.target));
        if (one.memory && (one.memory->relative || one.memory->displacement > INT16_MAX)) {
            tables.insert(static_cast<Address>(one.memory->displacement));
        }
        if (switches && one.bytes.size() > 4) { // the address of a label
            entered = entered || isInside(static_cast<Address>(one.immediate(4)));
        }
    }
    for (const Address table : tables) {
        entered = entered || isInside(table) ||
                  (switches && tableLeadsInside(table, site.read(table, kLongestTable)));
    }
    if (entered) {
        throw Unsupported("a branch leads to the instructions right after the breakpoint");
    }
}

void DisplacedCode::copyTo(Assembler& out, std::vector<Stage>& stages, bool counted) const {
    const auto begin = [&](Address pc, bool first) {
        stages.push_back({.begin = out.here(), .pc = pc, .counted = counted && first, .displaced = true});
    };
    for (const SourceInstruction& one : m_instructions) {
        begin(one.address, &one == &m_instructions.front());
        if (m_pad != 0 && one.next() == end()) {
            out.emit({0xff, 0x25, 0, 0, 0, 0}); // jumps to the next word
            out.number(m_pad, 8);
        } else if (one.flow == Flow::Branch) {
            emitJump(out, {0x0f, 0x80 | (one.opcode & 15)}, one.target);
        } else if (one.flow == Flow::Jump) {
            emitJump(out, {Assembler::kJump}, one.target);
        } else if (one.flow == Flow::Call) { // the callee must see the original return address
            out.emit({0xff, 0x35});          // pushes the word after the jump
            out.number(Assembler::kJumpBytes, 4);
            begin(one.target, false);
            emitJump(out, {Assembler::kJump}, one.target);
            out.number(one.next(), 8);
        } else if (one.memory && one.memory->relative) {
            out.emit(std::string(one.bytes).replace(
                one.modRmOffset + 1, 4,
                distanceBytes(out.here() + one.bytes.size(),
                              static_cast<Address>(one.memory->displacement))));
        } else {
            out.emit(one.bytes);
        }
    }
    if (m_instructions.back().fallsThrough()) {
        begin(m_instructions.back().next(), false);
        emitJump(out, {Assembler::kJump}, m_instructions.back().next());
    }
}

} // namespace stopline::condition
