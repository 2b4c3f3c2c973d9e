// The lifetime of a store. The debugger and its local agents each hold a lease. The last one to leave
// publishes pending files and removes the store, so that killing the debugger loses nothing and leaves
// nothing behind.
#pragma once

#include "tracelib/files/publisher.h"
#include "tracelib/files/store_keeper.h"

#include <memory>

namespace stopline::files {

/// One process's hold on a store. It keeps a lock on the store until it is destroyed.
class StoreLease {
  public:
    /// Creates a store in `directory`. Returns null and sets errno on failure.
    static std::unique_ptr<StoreLease> create(const std::string& directory, std::uint64_t copyLimit);
    /// Returns null if this host cannot see the store.
    static std::unique_ptr<StoreLease> join(const Settings& settings);
    /// Finishes the stores in `directory` whose debugger and agents on this host were all killed. A store
    /// that has been copied or moved there is left alone. Also erases what a killed clean-up has left.
    static void recoverAbandoned(const std::string& directory);
    /// Waits until the debugger and the agents on this host have left the store, and then does the same.
    static void recoverWhenUnused(const std::string& root);

    /// On another host than the debugger's, this publishes that host's local files.
    ~StoreLease();
    StoreLease(const StoreLease&) = delete;
    StoreLease& operator=(const StoreLease&) = delete;

    [[nodiscard]] const Settings& settings() const { return m_store.settings(); }
    /// Lets the program `agent` finish the store if this process is killed.
    void startKeeper(const std::string& agent) { m_keeper.emplace(agent, settings().root.c_str()); }
    /// Returns the store as one run sees it.
    [[nodiscard]] Store ofRun(std::uint64_t run) const;
    /// Creates the layer of a run. Returns false and sets errno on failure.
    [[nodiscard]] bool beginRun(std::uint64_t run) const;
    /// Turns the write log off, for a store whose replays never publish. Call it before the first run.
    void disableWriteLog() const { sys::erase(m_store.at(kWriteLogs).c_str()); }
    /// Returns false if the run has ended.
    bool setStanding(std::uint64_t run, Standing standing) const;
    void markFurthest(std::uint64_t run) const { setStanding(run, Standing::Furthest); }
    /// Publishes a run whose processes have ended, if it is the furthest. Its layer stays for past processes.
    PublishReport finishRun(std::uint64_t run) const;
    /// Finishes the run and removes its layer.
    PublishReport endRun(std::uint64_t run) const;

  private:
    explicit StoreLease(const Settings& settings, int lock = LOCK_SH);

    Store m_store;
    sys::File m_lock;
    bool m_alone; ///< The lock is held exclusively, so no leaving agent can take over.
    bool m_creator = false;
    std::optional<StoreKeeper> m_keeper;
};

} // namespace stopline::files
