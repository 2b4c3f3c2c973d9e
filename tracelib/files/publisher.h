// Makes the private files of the furthest execution the real files. The debugger and the agents use it.
#pragma once

#include "tracelib/files/journal.h"

#include <string>
#include <vector>

namespace stopline::files {

/// Appended to the name of a replay's file that must not replace the real one.
inline constexpr std::string_view kReplaySuffix = ".stopline-replay";

struct PublishReport {
    std::vector<std::string> warnings;
    bool complete = true; ///< false: some contents exist only in the store, which must be kept
};

/// Each file is replaced by one rename, so an interruption leaves the old or the new version. Publishing may
/// be repeated, and may run beside the job, whose private files hide the real ones. It covers the run and the
/// host that the store's settings name.
class Publisher {
  public:
    enum class Pass : std::uint8_t {
        Interim, ///< the job is alive: slow and doubtful cases wait
        Final,
    };
    /// Does nothing unless the run is flagged as the furthest.
    static PublishReport publish(const Store& store, Pass pass);

  private:
    Publisher(const Store& store, Pass pass);
    void run();
    [[nodiscard]] std::vector<std::string> pathsIn(std::string_view table) const;
    void publishDirectory(const Path& path, const FileState& wanted);
    void publishFile(const Path& path, const FileState& wanted);
    void publishRemoval(const Path& path);
    void revert(const Path& path);
    void putAside(const Path& path, const FileState& wanted, const std::string& reason);
    void checkOtherHosts();
    [[nodiscard]] bool changedByOthers(const Path& path) const;
    void noteState(const Path& path, FileState state) const;
    void fail(const Path& path);

    const Store& m_store;
    Journal m_journal;
    Layer m_layer;
    bool m_final;
    PublishReport m_report;
};

} // namespace stopline::files
