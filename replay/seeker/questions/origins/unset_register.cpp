#include "replay/seeker/questions/origins/unset_register.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "tracelib/machine/machine.h"

#include <algorithm>

namespace stopline::seek {

std::optional<Link> findUnsetRegister(const HistorySearch& search, Mark moment, flow::Location at) {
    constexpr int kMostCopies = 3;
    const StackFrame frame = search.at(moment).stack.front();
    if (frame.function == nullptr || frame.function->hotPart != 0 ||
        !isOptimisedAt(search.image().files(), frame.pc)) {
        return std::nullopt;
    }
    const process::ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    const auto valueAt = [&](const Mark& when) {
        return search.replays().reach(when)->tracee().machine().read(at, sizeof(Address));
    };
    CodeMap code;
    Address reader = frame.pc;
    for (int copies = 0; copies < kMostCopies && flow::isGeneral(at); ++copies) {
        const std::vector<Address> writers = code.writersOf(memory, *frame.function, {{at, sizeof(Address)}});
        std::set<Address> stops(writers.begin(), writers.end());
        stops.insert(frame.function->begin);
        const auto last = search.last(moment, search.inFrame(frame, {stops.begin(), stops.end()}));
        if (!last) {
            break;
        }
        if (std::ranges::count(writers, last->stack.front().pc) == 0) {
            const auto number = unsigned((at - flow::kRegisters) / flow::kRegisterBytes);
            const std::string name = search.image().files().variableInRegister(reader, number);
            const std::string value = valueAt(moment);
            // The function's rarely run part, which lies elsewhere, may have set it.
            return std::ranges::count(machine::kSavedRegisters, number) != 0 &&
                           valueAt(last->moment()) == value
                       ? std::optional(Link{Link::Kind::Unset, spotOf(*last), value,
                                            name.empty() ? "a local variable" : name})
                       : std::nullopt;
        }
        reader = last->stack.front().pc;
        const flow::Instruction* copy = code.at(memory, reader);
        if (copy == nullptr || copy->name != "mov" ||
            copy->arguments.back().kind != flow::Argument::Kind::Register) {
            break;
        }
        at = copy->arguments.back().base;
        moment = last->moment();
    }
    return std::nullopt;
}

} // namespace stopline::seek
