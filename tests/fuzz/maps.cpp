#include "gdbmi/base/process/process_maps.h"

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const auto mappings = stopline::process::parseMaps(text);
    if (std::ssize(mappings) > std::ranges::count(text, '\n') + 1) {
        std::abort();
    }
    return 0;
}
