#include "replay/agent/containment/system_call.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_memory.h"

#include <climits>
#include <fcntl.h>
#include <string_view>

namespace stopline::containment {

bool SystemCall::read(std::uint64_t address, void* to, std::size_t bytes) const {
    return process::readDirectly(thread, address, to, bytes);
}

std::optional<std::string> SystemCall::text(std::size_t index) const {
    std::array<char, 512> buffer{};
    std::string text;
    while (text.size() <= PATH_MAX) {
        const std::uint64_t address = arguments.at(index) + text.size();
        const std::size_t bytes = buffer.size() - address % buffer.size(); // within one page
        if (!read(address, buffer.data(), bytes)) {
            break;
        }
        const std::string_view part(buffer.data(), bytes);
        const std::size_t end = part.find('\0');
        text += part.substr(0, end);
        if (end != std::string_view::npos) {
            return text;
        }
    }
    return std::nullopt;
}

std::string SystemCall::linkOf(int descriptor) const {
    return descriptor == AT_FDCWD ? process::directoryLink(thread)
                                  : process::descriptorLink(thread, descriptor);
}

} // namespace stopline::containment
