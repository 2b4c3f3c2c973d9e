// A process that finishes a store if the debugger is killed. The agents cannot be relied on for that, because
// MPICH's launcher kills them at once.
#pragma once

#include <string>
#include <sys/types.h>

namespace stopline::files {

/// The agent's option, followed by the store's path, that makes it call StoreLease::recoverWhenUnused().
inline constexpr const char* kRecoverOption = "--recover-store";

/// Owns the keeper process. The StoreLease that has started the keeper owns this object.
class StoreKeeper {
  public:
    /// Without a keeper, as at a limit of processes, the next job in the directory finishes the store.
    StoreKeeper(const std::string& agent, const std::string& root);
    /// Ends the process before it has done anything.
    ~StoreKeeper();
    StoreKeeper(const StoreKeeper&) = delete;
    StoreKeeper& operator=(const StoreKeeper&) = delete;

  private:
    pid_t m_pid = -1;
    int m_lifeline = -1; ///< This is a pipe to the keeper, which closes when this process dies.
};

} // namespace stopline::files
