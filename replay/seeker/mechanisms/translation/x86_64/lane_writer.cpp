#include "replay/seeker/mechanisms/translation/x86_64/lane_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

namespace stopline::translation {

namespace {

/// No indirect branch is under way before an access.
MemoryOperand laneAddress(const Translation& translation) {
    return translation.threadField(offsetof(trace::MemoryThread, target));
}

int vectorNumber(flow::Location at) {
    return int((at - flow::vectorRegister(0)) / flow::kRegisterBytes);
}

/// The cache lies too far from the program's data for a relative operand.
void loadOperand(Assembler& code, Register to, const MemoryOperand& memory) {
    memory.relative ? code.set(to, Address(memory.displacement)) : code.address(to, memory);
}

void loadMask(Assembler& code, const flow::Lanes& lanes, Register to) {
    const int operands = 0xc0 | (to & 7) << 3;
    if (flow::isVector(lanes.mask)) { // vmovmskps or vmovmskpd
        const int mask = vectorNumber(lanes.mask);
        code.emit(
            {0xc4, mask < 8 ? 0x61 : 0x41, lanes.bytes == 8 ? 0x7d : 0x7c, 0x50, operands | (mask & 7)});
        return;
    }
    const auto mask = int((lanes.mask - flow::kFirstMask) / flow::kRegisterBytes);
    code.emit({0xc4, 0x61, lanes.count > 16 ? 0xfb : 0x78, 0x93, operands | mask}); // kmovq or kmovw
    if (lanes.isPacked) {
        code.withRegisters({0xc1}, 4, to); // shl
        code.emit({int(64 - lanes.count)});
        code.emit({0xc4, 0x42, 0x82 | (~to & 15) << 3, 0xf5, operands | (to & 7)}); // pext
    }
}

void loadIndex(Assembler& code, const SourceInstruction& one, std::uint64_t lane, Register to) {
    const auto room = std::int64_t(processor::kRedZone + flow::kRegisterBytes);
    const int indices = vectorNumber(one.laneIndices);
    code.moveStack(-room);
    flow::isVector(one.lanes->mask)
        ? code.emit({0xc5, indices < 8 ? 0xfc : 0x7c})
        : code.emit({0x62, 0x61 | (~indices & 8) << 4 | (~indices & 16), 0x7c, 0x48});
    code.emit({0x11, 0x04 | (indices & 7) << 3, 0x24}); // vmovups [rsp]
    const std::uint64_t bytes = one.lanes->indexBytes;
    code.withMemory(true, {bytes == 4 ? 0x63 : 0x8b}, to, {Rsp, std::int64_t(lane * bytes)}); // movsxd or mov
    code.moveStack(room);
}

} // namespace

void forEachLane(Translation& translation, const SourceInstruction& one, Register scratch,
                 const std::function<void()>& body) {
    STOPLINE_ASSERT(one.lanes && one.memory && scratch > Rdi, "the prefixes are those of an upper register");
    Assembler& code = translation.code;
    translation.saveFlags(scratch);
    for (std::uint64_t lane = 0; lane < one.lanes->count; ++lane) {
        loadMask(code, *one.lanes, scratch);
        code.withRegisters({0x0f, 0xba}, 4, scratch); // bt
        code.emit({int(lane)});
        const Address skipped = code.jump({0x0f, 0x83}); // jnc
        MemoryOperand element = one.memory->plus(std::int64_t(lane * one.lanes->stride));
        if (one.lanes->indexBytes != 0) {
            loadIndex(code, one, lane, scratch);
            element.index = scratch;
        }
        loadOperand(code, scratch, element);
        code.store(laneAddress(translation), scratch);
        body();
        code.aim(skipped, code.here());
    }
    translation.restoreFlags(scratch);
}

void loadAccessed(Translation& translation, const SourceInstruction& one, Register to) {
    one.lanes ? translation.code.load(to, laneAddress(translation))
              : loadOperand(translation.code, to, one.memory.value());
}

} // namespace stopline::translation
