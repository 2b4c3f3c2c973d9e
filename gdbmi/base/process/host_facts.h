// The state of the kernel on this host.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

namespace stopline::process {

/// Two processes with the same value run on the same kernel, and so share its clocks. It is empty if unknown.
[[nodiscard]] std::string bootId();
/// The setting kernel.yama.ptrace_scope. There is none if the kernel lacks Yama.
[[nodiscard]] std::optional<int> yamaScope();

/// The threads of the whole host. The numbers are 0 if they are unknown.
struct HostTasks {
    long runnable = 0;
    long total = 0;

    [[nodiscard]] static HostTasks count();
};

/// The first columns of a line of a table in /proc/net.
using SocketRow = std::array<std::string, 10>;
/// The sockets of this network namespace. `name` is a protocol such as "tcp6" or "unix". There is no table if
/// the system hides it.
[[nodiscard]] std::optional<std::vector<SocketRow>> socketTable(const std::string& name);

} // namespace stopline::process
