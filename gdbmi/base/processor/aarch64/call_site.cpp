#include "gdbmi/base/processor/call_site.h"

#include "gdbmi/base/processor/aarch64/layout.h"

namespace stopline::processor {

std::size_t namedCallBytes(std::string_view code) {
    return isDirectCall(lastInstructionOf(code)) ? sizeof(Instruction) : 0;
}

} // namespace stopline::processor
