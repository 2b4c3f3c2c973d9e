#include "gdbmi/base/processor/call_site.h"

namespace stopline::processor {

std::size_t namedCallBytes(std::string_view code) {
    constexpr std::size_t kOffsetBytes = 4;
    // Only offsets within 16 MiB count, so that the end of a shorter call is unlikely to pass for an opcode.
    if (code.size() < kOffsetBytes + 2 || (code.back() != '\0' && code.back() != '\xff')) {
        return 0;
    }
    code.remove_suffix(kOffsetBytes);
    if (code.ends_with("\xff\x15")) {
        return kOffsetBytes + 2;
    }
    return code.ends_with('\xe8') ? kOffsetBytes + 1 : 0;
}

} // namespace stopline::processor
