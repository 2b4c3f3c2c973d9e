#include "replay/seeker/mechanisms/condition/stub.h"
#include "replay/seeker/mechanisms/condition/x86_64/displaced_code.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/translation/x86_64/term_writer.h"

namespace stopline::condition {

// gs points to the thread's FilterSlot, which the flags and a StubFrame follow.
seek::FilterStub writeFilterStub(const Site& site, const seek::FilterRequest& request) {
    using seek::FilterSlot, translation::Assembler, translation::MemoryOperand;
    using enum translation::Register;
    const MemoryOperand slot{.segment = MemoryOperand::kGs};
    const MemoryOperand limit = slot.plus(std::int64_t(request.count * sizeof(FilterSlot::Count)));
    const MemoryOperand passed = limit.plus(offsetof(FilterSlot::Count, passed));
    const MemoryOperand flags = slot.plus(sizeof(FilterSlot));
    const MemoryOperand frame = flags.plus(16);
    const expression::Term stops = request.term.truth().forMachineCode();
    const Address origin = request.origin;
    if (stops.isMissing() || frame.displacement + translation::StubFrame::kTemporaries +
                                     translation::TermWriter::temporaryBytes(stops) >
                                 std::int64_t{FilterSlot::kBytes}) {
        throw expression::Unsupported("the expression is too long");
    }
    const DisplacedCode displaced(site);
    const bool vectors = translation::TermWriter::usesVectors(stops);
    Assembler out(origin);
    translation::TermWriter writer(out, frame, 0);
    const auto leave = [&] {
        out.load(Rax, flags);
        out.emit({0x04, 0x7f, 0x9e}); // add al, 127 restores the overflow flag; sahf
        writer.restore(vectors);
    };

    writer.save(vectors);
    out.emit({0x9f, 0x0f, 0x90, 0xc0}); // lahf; seto al
    out.store(flags, Rax);
    out.load(Rax, limit);
    out.withRegisters({0x85}, Rax, Rax);
    const Address ignored = out.jump({0x0f, 0x84}); // jz
    if (vectors) {
        writer.maskExceptions();
    }
    writer.write(stops);
    std::vector<Address> toTrap = writer.failures();
    out.withRegisters({0x85}, Rax, Rax);
    toTrap.push_back(out.jump({0x0f, 0x85})); // jnz
    out.load(Rax, passed);
    out.withMemory(true, {0x3b}, Rax, limit); // cmp
    toTrap.push_back(out.jump({0x0f, 0x83})); // jae
    out.withMemory(true, {0xff}, 0, passed);  // inc
    out.aim(ignored, out.here());
    leave();
    std::vector<Stage> stages;
    displaced.copyTo(out, stages, false);

    seek::FilterStub stub;
    stub.failure = out.here();
    for (const Address jump : toTrap) {
        out.aim(jump, stub.failure);
    }
    leave();
    out.emit({Assembler::kTrap});
    stub.afterTrap = out.here();
    out.aim(out.jump(), stages.front().begin);

    for (const Stage& stage : stages) {
        stub.originals[stage.begin] = stage.pc;
    }
    stub.end = displaced.end();
    stub.code = out.from(origin);
    stub.jump = char(Assembler::kJump) + distanceBytes(site.address + Assembler::kJumpBytes, origin);
    return stub;
}

} // namespace stopline::condition
