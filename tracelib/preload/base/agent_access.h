// Access between a rank and its agent where the kernel restricts it: under Yama, and across user namespaces.
#pragma once

#include <cstddef>

namespace stopline::preload {

/// `mapPath` is the value of STOPLINE_MAP, which contains the agent's pid.
void noteAgent(const char* mapPath);

/// Lets the agent's children trace this process. Yama forgets that permission at each fork.
void admitDebugger();

/// Opens a descriptor of a process again, with an offset of its own. Returns -errno on failure.
long reopenDescriptor(long pid, long descriptor, long flags);
/// Does the same for a path, which usually has the form /proc/PID/fd/N.
long openAgentFile(const char* path, long flags);
/// Lets the agent notice a rank that cannot see it, because the rank has its own PID namespace.
void knockAtAgent();

/// Stores the path of the agent's executable. Returns false if the mapping is not an agent's, or the agent
/// has gone.
bool findAgent(char* path, std::size_t bytes);

} // namespace stopline::preload
