#include "replay/agent/containment/system_call.h"

#include <climits>
#include <fcntl.h>
#include <string_view>
#include <sys/uio.h>

namespace stopline::containment {

bool SystemCall::read(std::uint64_t address, void* to, std::size_t bytes) const {
    const iovec local{to, bytes};
    const iovec remote{reinterpret_cast<void*>(address), bytes};
    return ::process_vm_readv(thread, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(bytes);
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
    const std::string folder = "/proc/" + std::to_string(thread);
    return descriptor == AT_FDCWD ? folder + "/cwd" : folder + "/fd/" + std::to_string(descriptor);
}

} // namespace stopline::containment
