// The paths of the kernel's /proc file system, and the plain ways to read its files. Other folders never
// spell these paths. They ask the functions of this library, and take a path only to open it or to pass it
// on.
#pragma once

#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace stopline::process {

inline constexpr const char* kProcRoot = "/proc";
inline constexpr const char* kOwnFolder = "/proc/self";
/// This path opens the running program of this process, even after its file has been replaced.
inline constexpr const char* kOwnProgramLink = "/proc/self/exe";

/// Returns true for a path below /proc.
[[nodiscard]] bool isInProc(std::string_view path);
/// The process whose folder contains the path, or 0 if there is none.
[[nodiscard]] pid_t processOfPath(const std::string& path);

/// The folder of a process. A thread has one too, although /proc does not list it.
[[nodiscard]] std::string folderOf(pid_t pid);
/// This path opens the running program of the process, even after its file has been replaced.
[[nodiscard]] std::string programLink(pid_t pid);
/// This path leads to the working directory of the process.
[[nodiscard]] std::string directoryLink(pid_t pid);
/// Leads to the file that the process knows by this absolute path. It may see other file systems than we do.
[[nodiscard]] std::string pathSeenBy(pid_t pid, const std::string& path);

// These three return an empty result if the process has gone, or may not be inspected.
[[nodiscard]] std::string readWholeFile(const std::string& path);
[[nodiscard]] std::string linkTarget(const std::string& link);
/// The names in a folder that are numbers, in the kernel's order.
[[nodiscard]] std::vector<int> numberedEntries(const std::string& folder);

} // namespace stopline::process
