#include "replay/seeker/questions/memory/discarded_loads.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/value_uses.h"
#include "replay/seeker/questions/origins/discarded_value.h"

namespace stopline::memory {

namespace {

flow::Part loadedBy(const flow::Instruction& load, const flow::Machine& machine) {
    return {flow::addressOf(*load.access(), machine) & ~flow::kRegisters, load.access()->size};
}

} // namespace

std::uint64_t usableBytes(CheckedReplay& replay) {
    const process::ProcessMemory& memory = replay.probe().memory();
    const seek::ThreadMachine machine(replay.probe().tracee().followed(), replay.registers(), memory);
    seek::CodeMap code;
    const auto read = [&](Address address) { return code.at(memory, address); };
    const flow::Instruction* load = read(replay.registers().pc());
    return load != nullptr && load->access() != nullptr
               ? flow::usesOf(*load, loadedBy(*load, machine), machine, read).possible
               : UINT64_MAX;
}

std::vector<races::Watch> doubtfulLoads(CheckedReplay& replay, std::span<const races::Verdict> verdicts) {
    CodeLayout& layout = replay.stretch().layout;
    const process::ProcessMemory& memory = replay.probe().memory();
    seek::CodeMap code;
    std::vector<races::Watch> loads;
    for (const races::Verdict& verdict : verdicts) {
        const auto& [access, site] = verdict.sides[1];
        const Address pc = site.facts.address;
        const flow::Instruction* load =
            access.writes || access.isAtomic || site.range.pointer != 0 ? nullptr : code.at(memory, pc);
        if (load != nullptr && load->access() != nullptr &&
            seek::isOptimisedAt(layout.image().files(), layout.liveAddress(pc)) &&
            seek::mayBeDiscarded(memory, *load, loadedBy(*load, flow::BlankMachine()))) {
            loads.push_back({pc, 0, 0, access.thread, access.steps, verdict.conflict.address});
        }
    }
    return loads;
}

bool discardsLoad(Stretch& stretch, const races::Watch& load) {
    CheckedReplay replay(stretch, {.plan = {translation::Checks::Threads}, .watches = {load}});
    for (Pause pause = replay.next(); pause.kind != Pause::Kind::End; pause = replay.next()) {
        if (pause.kind == Pause::Kind::Alarm) {
            replay.probe().tracee().setRegisters(replay.registers());
            return seek::isDiscarded(stretch.layout.image(), replay.probe(), {{load.address, sizeof(float)}});
        }
    }
    return false;
}

} // namespace stopline::memory
