#include "replay/agent/containment/system_call.h"

#include "gdbmi/base/processor/registers.h"

#include <algorithm>

namespace stopline::containment {

// The arguments are in x0 to x5.

std::optional<SystemCall> SystemCall::of(pid_t thread) {
    processor::Registers registers;
    if (!registers.read(thread)) {
        return std::nullopt;
    }
    SystemCall call{.thread = thread, .number = registers.systemCall()};
    std::copy_n(registers.words, call.arguments.size(), call.arguments.begin());
    return call;
}

bool SystemCall::setFirstArgument(std::uint64_t value) const {
    processor::Registers registers;
    if (!registers.read(thread)) {
        return false;
    }
    registers.words[0] = value;
    return registers.write(thread);
}

} // namespace stopline::containment
