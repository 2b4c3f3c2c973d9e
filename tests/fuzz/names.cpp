// The parsers of names that come from other processes and files: descriptor paths and function names.
#include "gdbmi/debuginfo/function_labels.h"
#include "gdbmi/debuginfo/function_names.h"
#include "tracelib/format/control/descriptor_service.h"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    if (const auto file = stopline::trace::parseDescriptorPath(text)) {
        const std::string path =
            "/proc/" + std::to_string(file->pid) + "/fd/" + std::to_string(file->descriptor);
        if (stopline::trace::parseDescriptorPath(path) != file) {
            std::abort();
        }
    }
    if (text.starts_with("_Q") && stopline::debuginfo::readableFunctionName(text).empty()) {
        std::abort();
    }
    if (stopline::debuginfo::functionLabel(text).empty() != text.empty()) {
        std::abort();
    }
    return 0;
}
