#include "replay/seeker/questions/origins/discarded_value.h"

#include "gdbmi/base/process/runtime_files.h"
#include "replay/seeker/mechanisms/flow/value_uses.h"

#include <bit>

namespace stopline::seek {

bool isParallelRuntime(ProgramImage& image, Address pc) {
    const std::string path = image.files().fileAt(pc);
    const std::string_view file = std::string_view(path).substr(path.rfind('/') + 1);
    return process::isOpenMpFile(file) || file.starts_with("libmpi");
}

bool mayBeDiscarded(const process::ProcessMemory& memory, const flow::Instruction& instruction,
                    const flow::Part& bytes) {
    CodeMap code;
    const auto read = [&](Address address) { return code.at(memory, address); };
    return std::uint64_t(std::popcount(
               flow::usesOf(instruction, bytes, flow::BlankMachine(), read).certain)) < bytes.size;
}

bool isDiscarded(ProgramImage& image, Probe& probe, const std::vector<flow::Part>& parts) {
    constexpr int kMostSteps = 8000;
    const Address frameEnd = image.unwind(probe.tracee(), 2).front().cfa;
    const bool isLoaded = !flow::isRegister(parts.front().at);
    CodeMap code;
    flow::Taint taint;
    taint.mark(parts.front(), isLoaded ? 1 : 0);
    bool hasReturned = false;
    for (int steps = 0; steps < kMostSteps; ++steps) {
        const Address pc = probe.registers().pc();
        const Module module = image.moduleAt(pc);
        if (module == Module::Stopline ||
            isParallelRuntime(image, pc)) { // they take no results, and no real arguments
            const Address sp = probe.registers().sp();
            return taint.in({sp, (hasReturned ? flow::kRegisters : flow::generalRegister(32)) - sp}) == 0 &&
                   image.nameAt(pc).find("printf") == std::string::npos;
        }
        const flow::Instruction* instruction = code.at(probe.memory(), pc);
        const ThreadMachine machine = probe.tracee().machine();
        if (instruction == nullptr || // the loader preserves all registers
            (module != Module::Loader &&
             taint.pass(*instruction, flow::flowsOf(*instruction, machine), machine) != 0)) {
            return false;
        }
        for (const flow::Part& part : std::span(parts).first(steps == 0 ? parts.size() : 0)) {
            isLoaded ? void(taint.take(part)) : taint.mark(part, 1);
        }
        const Address below = probe.registers().sp() - processor::kRedZone - sizeof(Address);
        if (taint.in({0, below}) != 0 || frameEnd >= flow::kRegisters ||
            taint.in({frameEnd, flow::kRegisters - frameEnd}) != 0) {
            return false;
        }
        if (taint.all() == 0) {
            return true;
        }
        hasReturned = instruction->branch == flow::Instruction::Branch::Return;
        if (probe.run({.oneInstruction = true, .staysInThread = true}).kind != Trap::Kind::Arrival) {
            return false;
        }
        if (const Address now = probe.registers().sp() - processor::kRedZone; now > below) {
            taint.take({below, now - below});
        }
    }
    return false;
}

} // namespace stopline::seek
