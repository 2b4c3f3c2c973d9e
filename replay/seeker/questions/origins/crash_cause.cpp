#include "replay/seeker/questions/origins/crash_cause.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/origins/unset_register.h"

#include <algorithm>
#include <sstream>

namespace stopline::seek {

namespace {

using flow::Argument;

constexpr std::uint64_t kPageBytes = 4096;

std::string addressText(Address address) {
    std::ostringstream text;
    text << "0x" << std::hex << address;
    return text.str();
}

class CrashSearch {
  public:
    CrashSearch(const HistorySearch& search, const Mark& crash)
        : m_search(search), m_crash(crash), m_probe(search.replays().reach(crash)),
          m_writable(m_probe->memory().regions()) {}

    CrashCause run() {
        const Address pc = m_probe->registers().pc();
        if (m_search.image().files().fileAt(pc).empty() || isWritable(pc)) {
            return ofJump(pc);
        }
        const flow::Instruction* instruction = m_code.at(m_probe->memory(), pc);
        if (instruction == nullptr) {
            throw SearchError("has crashed at an instruction that cannot be decoded");
        }
        if (instruction->branch == flow::Instruction::Branch::Return) {
            return ofReturn(m_probe->registers().sp());
        }
        if (const auto lane = wildIndex(*instruction, *m_probe)) {
            return {"the index of an access to " + addressText(lane->at), false,
                    heldIn(lane->index, lastVisit(pc, {}), lane->indexBytes)};
        }
        const Argument& access = badAccess(*instruction);
        const Address address = addressOf(access, m_probe->tracee().machine());
        const Stack stack = m_search.image().unwind(m_probe->tracee());
        if (stack.size() > 1 && m_search.image().moduleAt(pc) == Module::C && stack[1].function != nullptr) {
            if (auto cause = ofArgument(stack[1], address)) {
                return *std::move(cause);
            }
        }
        if (const StackFrame* caller = programFrame(stack); caller != nullptr && caller != &stack.front()) {
            if (auto cause = ofUnsetArgument(*caller, address)) {
                return *std::move(cause);
            }
        }
        const std::string what =
            " of an access to " + addressText(address) +
            (stack.front().function != nullptr ? "" : " in " + m_search.image().nameAt(pc));
        const ThreadMachine machine = m_probe->tracee().machine();
        const auto isValid = [&](flow::Location at) {
            return flow::isGeneral(at) && isMapped(machine.number(at));
        };
        // Without a scale, either register can hold the pointer.
        const bool swapped = access.scale == 1 && isValid(access.index) && !isValid(access.base);
        const bool byIndex = swapped || (flow::isGeneral(access.index) &&
                                         (!flow::isGeneral(access.base) || isValid(access.base)));
        const flow::Location culprit = byIndex && !swapped ? access.index : access.base;
        if (culprit == flow::generalRegister(processor::kSp)) {
            throw stackOverflow();
        }
        const Mark before = lastVisit(pc, {});
        if (!flow::isGeneral(culprit)) { // the compiler has proved that the pointer is null on this path
            return {"the pointer" + what, true, {before, std::string(sizeof(Address), '\0')}};
        }
        return {(byIndex ? "the index" : "the pointer") + what, !byIndex, heldIn(culprit, before)};
    }

  private:
    static SearchError stackOverflow() {
        return SearchError(
            "has crashed at an access to its stack. The stack has probably overflowed, by deep "
            "recursion or a large local array; see `stack` and `ulimit -s`");
    }

    [[nodiscard]] bool isMapped(Address address) const { return !m_probe->memory().read(address, 1).empty(); }
    [[nodiscard]] bool isWritable(Address address) const {
        return std::ranges::any_of(m_writable, [address](const process::ProcessMemory::Region& one) {
            return one.begin <= address && address < one.end;
        });
    }

    /// If all are mapped, the access is misaligned or forbidden.
    [[nodiscard]] const Argument& badAccess(const flow::Instruction& instruction) const {
        const ThreadMachine machine = m_probe->tracee().machine();
        const Argument* found = nullptr;
        for (const Argument& one : instruction.arguments) {
            if (one.kind != Argument::Kind::Memory || one.threadLocal) {
                continue;
            }
            const Address address = addressOf(one, machine);
            if (!isMapped(address) || !isMapped(address + one.size - 1)) {
                return one;
            }
            found = found != nullptr ? found : &one;
        }
        if (!isWritable(m_probe->registers().sp() - sizeof(Address))) {
            throw stackOverflow();
        }
        return found != nullptr ? *found
                                : throw SearchError("has crashed at the instruction " + instruction.name +
                                                    ", which names no memory");
    }

    [[nodiscard]] Mark lastVisit(Address pc, const std::optional<StackFrame>& frame) const {
        const auto found = m_search.last(m_crash, frame ? m_search.inFrame(*frame, {pc}) : Wanted{{{pc}}});
        return found ? found->moment() : throw m_search.nothingFound("instruction before its crash");
    }

    [[nodiscard]] HeldValue heldIn(flow::Location at, const Mark& moment,
                                   std::uint64_t size = sizeof(Address)) const {
        const std::string bytes = m_search.replays().reach(moment)->tracee().machine().read(at, size);
        return {moment, bytes, {{at, bytes}}};
    }

    [[nodiscard]] CrashCause ofReturn(Address slot) const {
        return {"a return address, which has been overwritten", true, heldIn(slot, m_crash)};
    }

    /// The program has called a bad address, or returned to one.
    CrashCause ofJump(Address target) {
        const Address returnAddress = m_probe->memory().word(m_probe->registers().sp());
        const Address call =
            isMapped(returnAddress) ? m_code.callBefore(m_probe->memory(), returnAddress) : 0;
        const flow::Instruction* instruction = call != 0 ? m_code.at(m_probe->memory(), call) : nullptr;
        if (instruction == nullptr || instruction->target() != 0 || instruction->arguments.empty()) {
            const Address popped = m_probe->registers().sp() - sizeof(Address);
            return m_probe->memory().word(popped) == target
                       ? ofReturn(popped)
                       : throw SearchError("has jumped to " + addressText(target) +
                                           " by a tail call, which is not followed");
        }
        const Mark before = lastVisit(call, {});
        const Argument& argument = instruction->arguments.front();
        const flow::Location at =
            argument.kind == Argument::Kind::Memory
                ? addressOf(argument, m_search.replays().reach(before)->tracee().machine())
                : argument.base;
        return {"the address of a called function", true, heldIn(at, before)};
    }

    /// An unset pointer can be valid by chance, so that the library crashes at what it finds there.
    std::optional<CrashCause> ofUnsetArgument(const StackFrame& caller, Address address) {
        const flow::Location first = flow::generalRegister(processor::kFirstArgument);
        const Address call = m_code.callBefore(m_probe->memory(), caller.pc);
        const auto entry =
            call != 0 ? m_search.last(m_crash, m_search.inFrame(caller, {call})) : std::nullopt;
        if (!entry || !findUnsetRegister(m_search, entry->moment(), first)) {
            return std::nullopt;
        }
        return CrashCause{"argument 1 of a call of a library, which accessed " + addressText(address), true,
                          heldIn(first, entry->moment())};
    }

    /// The functions for strings and memory change their registers on the way, but their arguments tell all:
    /// one or two pointers, and perhaps a length.
    std::optional<CrashCause> ofArgument(const StackFrame& caller, Address address) {
        const Address call = m_code.callBefore(m_probe->memory(), caller.pc);
        if (call == 0) {
            return std::nullopt;
        }
        const Mark before = lastVisit(call, caller);
        const auto atCall = m_search.replays().reach(before);
        const Registers registers = atCall->registers();
        const std::uint64_t length = registers.argument(2);
        const auto cause = [&](unsigned number, const std::string& role) {
            const flow::Location at = flow::argumentBeforeCall(number, atCall->tracee().machine());
            return CrashCause{role + " of a call of the C library, which accessed " + addressText(address),
                              number < 2, heldIn(at, before)};
        };
        for (const unsigned number : {0, 1}) {
            const Address pointer = registers.argument(number);
            if (!isMapped(pointer) &&
                (address - pointer + kPageBytes < 2 * kPageBytes ||
                 (address - pointer < length && (number == 0 || pointer > UINT8_MAX || pointer == 0) &&
                  isMapped(registers.argument(1 - number)) &&
                  address - registers.argument(1 - number) >= length))) {
                return cause(number, "the pointer in argument " + std::to_string(number + 1));
            }
        }
        for (const unsigned number : {0, 1}) {
            const Address pointer = registers.argument(number);
            if (isMapped(pointer) && (address - pointer < length || length > INT64_MAX)) {
                return cause(2, "the length in argument 3");
            }
        }
        return std::nullopt;
    }

    const HistorySearch& m_search;
    Mark m_crash;
    std::unique_ptr<Probe> m_probe;
    std::vector<process::ProcessMemory::Region> m_writable;
    CodeMap m_code;
};

} // namespace

std::optional<flow::Part> wildIndex(const flow::Instruction& instruction, Probe& probe) {
    const ThreadMachine machine = probe.tracee().machine();
    const auto isMapped = [&probe](Address address) { return !probe.memory().read(address, 1).empty(); };
    for (const flow::Part& lane : flow::laneAccesses(instruction, machine)) {
        if (flow::isVector(lane.index) && !isMapped(lane.at) &&
            (lane.base == 0 || isMapped(machine.number(lane.base)))) {
            return lane;
        }
    }
    return std::nullopt;
}

CrashCause findCrashCause(const HistorySearch& search, const Mark& crash) {
    return CrashSearch(search, crash).run();
}

} // namespace stopline::seek
