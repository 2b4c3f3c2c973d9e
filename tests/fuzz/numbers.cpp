#include "gdbmi/source/number_scanner.h"

#include <cstdint>
#include <cstdlib>

using namespace stopline::source;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view line(reinterpret_cast<const char*>(data), size);
    std::size_t end = 0;
    for (NumberScanner scanner(line); const auto field = scanner.next();) {
        if (field->begin < end || field->text.empty() || field->end() > size || !(field->rounding() >= 0)) {
            std::abort();
        }
        end = field->end();
    }
    return 0;
}
