// What a process was started with. Each result is empty or 0 if the process has gone, or may not be
// inspected.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace stopline::process {

/// The path of the running program. The kernel appends " (deleted)" once the file has been replaced.
[[nodiscard]] std::string programOf(pid_t pid);
/// The same for this process.
[[nodiscard]] std::string ownProgram();
/// The path of the file with this name in the folder of this process's program.
[[nodiscard]] std::string besideOwnProgram(const std::string& name);

[[nodiscard]] std::vector<std::string> argumentsOf(pid_t pid);
/// The initial environment, as entries of the form NAME=VALUE. It is empty for a zombie.
[[nodiscard]] std::vector<std::string> environmentOf(pid_t pid);
/// The same as it lies in memory, where a null character ends each entry.
[[nodiscard]] std::string environmentBlockOf(pid_t pid);

/// The bytes of the auxiliary vector, in which the kernel describes a new process to its loader.
[[nodiscard]] std::string auxiliaryVectorOf(pid_t pid);
/// The value of the entry with this type, such as AT_ENTRY.
[[nodiscard]] std::uint64_t auxiliaryValue(std::string_view auxiliaryVector, std::uint64_t type);

/// A name such as "pid:[4026531836]". `kind` is "pid", "net" or "user".
[[nodiscard]] std::string namespaceOf(pid_t pid, const std::string& kind);
[[nodiscard]] std::string ownNamespace(const std::string& kind);
/// The number in the name of this process's pid namespace.
[[nodiscard]] std::uint64_t ownPidNamespaceNumber();

} // namespace stopline::process
