// Lets another build of the program replay the data log. See resources/docs/internals/debug-build.md.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

#include <optional>

namespace stopline::preload {

/// Remembers the site of each recent local call. The process has one instance, `latestSites`. A repeated
/// local call has no record, and another build cannot tell at which site the job has made it. The logger
/// therefore omits the record only if the call also repeats the latest record from any site.
class LatestSites {
  public:
    /// `call` has a record, and makes no event.
    void note(const LoggedCall& call);
    /// Returns the site of the latest such call with the same function and integers.
    [[nodiscard]] std::optional<Word> siteOf(const LoggedCall& call) const;

  private:
    struct Entry {
        std::uint64_t key;
        Word site;
    };
    static constexpr std::size_t kEntries = 2048;
    Entry m_entries[kEntries] = {};
};
extern LatestSites latestSites;

/// Translates call sites and handles between the two builds. The process has one instance, `otherBuild`,
/// which stays off in an ordinary replay.
class OtherBuild {
  public:
    /// Reads the environment.
    void start();
    [[nodiscard]] bool isOn() const { return m_on; }

    /// Moves the call's site within its page to where the job's program has it, so that its key is the logged
    /// one. `record` is that of the next call, or null. `event` is the rank's last one.
    void adoptSite(LoggedCall& call, const trace::CallRecord* record, std::uint64_t event);
    /// Returns whether the call has this key at any site. Any thread may ask.
    [[nodiscard]] bool fitsAnySite(const LoggedCall& call, std::uint64_t key) const;
    /// Returns this build's address of a logged predefined handle, if it may differ from the job's.
    [[nodiscard]] std::optional<Word> handleFor(std::uint64_t encoded);

    /// Gives a new past process a standard error that the agent and the seeker can read.
    static void captureErrors();
    /// gfortran's checks end in exit(). This aborts instead, as all other checks do.
    static void abortAfterReport();

  private:
    struct Handle {
        std::uint64_t logged;
        Word own;
    };

    bool m_on = false;
    Pool<Handle, 16> m_handles;
    std::size_t m_handleCount = 0;
    /// These are the offsets of the job's sites in their pages, most recently used first.
    Pool<std::uint16_t, 16> m_offsets;
};
extern OtherBuild otherBuild;

} // namespace stopline::preload
