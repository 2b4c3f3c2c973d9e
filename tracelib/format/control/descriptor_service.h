// A rank opens its agent's files as /proc/PID/fd/N. The kernel forbids that from another user namespace, as
// in a container. The rank then connects to the agent, sends one DescriptorRequest, and gets a
// DescriptorReply. If the agent tires of waiting for the request, it closes the connection, and the rank
// connects again.
#pragma once

#include <charconv>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string_view>
#include <sys/socket.h>
#include <sys/un.h>

namespace stopline::trace {

struct ProcessDescriptor {
    /// In place of a descriptor, this stands for the process's executable.
    static constexpr std::int32_t kExecutable = -1;

    std::int32_t pid = 0;
    std::int32_t descriptor = 0;

    friend bool operator==(const ProcessDescriptor&, const ProcessDescriptor&) = default;
};

struct DescriptorRequest {
    ProcessDescriptor file;
    std::int32_t flags = 0; ///< These are the flags for open().
};

/// Parses "/proc/PID/fd/N". The pid may follow several slashes.
[[nodiscard]] inline std::optional<ProcessDescriptor> parseDescriptorPath(std::string_view path) {
    const auto skip = [&path](std::string_view word) {
        const bool found = path.starts_with(word);
        path.remove_prefix(found ? word.size() : 0);
        return found;
    };
    const auto number = [&path](std::int32_t& value) {
        const auto [end, error] = std::from_chars(path.begin(), path.end(), value);
        path.remove_prefix(static_cast<std::size_t>(end - path.begin()));
        return error == std::errc{} && value >= 0;
    };
    if (!skip("/proc/")) {
        return std::nullopt;
    }
    while (skip("/")) {
    }
    ProcessDescriptor file;
    const bool valid = number(file.pid) && skip("/fd/") && number(file.descriptor) && path.empty();
    return valid ? std::optional(file) : std::nullopt;
}

/// The address is abstract, because a container has its own mounts but usually the host's network.
[[nodiscard]] inline sockaddr_un descriptorServiceOf(std::int32_t agent) {
    sockaddr_un address{AF_UNIX, {}};
    // std::to_chars would make the module export a table.
    std::snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "stopline-agent-%d", agent);
    return address;
}

/// One byte, and the descriptor as ancillary data unless the agent refuses. It points into itself, and so
/// cannot be copied.
struct DescriptorReply {
    DescriptorReply() {
        message.msg_iov = &part;
        message.msg_iovlen = 1;
        message.msg_control = control;
        message.msg_controllen = sizeof control;
    }
    DescriptorReply(const DescriptorReply&) = delete;
    DescriptorReply& operator=(const DescriptorReply&) = delete;

    char byte = 0;
    iovec part{&byte, 1};
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
    msghdr message{};
};

} // namespace stopline::trace
