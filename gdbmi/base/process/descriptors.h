// The open files of a process.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::process {

/// The numbers of the open descriptors. The list is empty if the process has gone, or may not be inspected.
[[nodiscard]] std::vector<int> descriptorsOf(pid_t pid);
/// The same for this process. The list includes one descriptor that has been closed again.
[[nodiscard]] std::vector<int> ownDescriptors();

/// Opening this path opens the descriptor's file anew, even if that file has no name.
[[nodiscard]] std::string descriptorLink(pid_t pid, int descriptor);
/// The same for a descriptor of the process that opens the path.
[[nodiscard]] std::string ownDescriptorLink(int descriptor);
/// A path by which other processes open a descriptor of this one. Its length does not depend on the pid.
[[nodiscard]] std::string descriptorPath(int descriptor);
/// The path of the descriptor's file, or a name such as "pipe:[4711]". It is empty if there is none.
[[nodiscard]] std::string descriptorTarget(pid_t pid, int descriptor);

struct DescriptorState {
    std::uint64_t offset = 0;
    int flags = 0; ///< These are the flags of open().
};
[[nodiscard]] std::optional<DescriptorState> descriptorState(pid_t pid, int descriptor);

/// A path to the file that had this name before it was replaced, if the process runs it or has it open.
/// Otherwise it is empty.
[[nodiscard]] std::string heldFileOf(pid_t pid, const std::string& path);

/// Returns true if the standard output and the standard error of this process lead to one file.
[[nodiscard]] bool ownOutputsShareFile();

/// Closes this descriptor and all higher ones. It is async-signal-safe.
void closeDescriptorsFrom(int first);

} // namespace stopline::process
