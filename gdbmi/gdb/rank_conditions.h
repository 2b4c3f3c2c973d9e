// The debugger's side of conditions that are evaluated in the rank. See
// resources/docs/internals/conditions.md.
#pragma once

#include "gdbmi/gdb/gdb_commands.h"
#include "gdbmi/gdb/gdb_session.h"

namespace stopline::mi {

/// Tells patching/patches.py how the rank is resumed, and lets it remove its patches before anyone hears of a
/// stop. A gdb without this object evaluates all conditions itself. The GdbSession owns it as a child.
class RankConditions : public QObject {
    Q_OBJECT
  public:
    /// Puts a command before all that wait.
    using Post = std::function<void(Command)>;
    /// What a stop turns out to be.
    struct Outcome {
        StopEvent event;      ///< It has the frame that the thread has outside the patches.
        bool resumes = false; ///< The stop served only the patches, and the rank is to continue unseen.
    };

    /// GdbSession::enableConditions() creates it. Without `patches`, it only serves stopAtNextHit().
    RankConditions(GdbSession& gdb, bool patches) : QObject(&gdb), m_gdb(gdb), m_patches(patches) {}

    /// At each hit of a condition, gdb stops the other threads with SIGSTOP, and the kernel merges a Pause's
    /// SIGSTOP with those. This makes the next hit a stop by that signal. False if no condition can be busy.
    bool stopAtNextHit();

    // GdbSession calls the functions from here on. It calls the first when a breakpoint gets a condition or
    // an ignore count.
    void noteCandidate() { m_hasCandidates = true; }
    void beforeResume(Resume how);
    /// The rank is about to continue from a stop that nobody has heard of.
    void beforeUnseenResume(const Post& post) const;
    /// True if this line of gdb's log was the helper's.
    bool takeMessage(std::string_view line);
    [[nodiscard]] bool examinesStops() const { return m_examinesStops; }
    void examine(const Record& stop, const Post& post, const std::function<void(const Outcome&)>& then);

  signals:
    /// `id` is Stopline's number of the breakpoint.
    void hitsIgnored(int id, int count);
    /// gdb has evaluated the condition of this breakpoint thousands of times.
    void slow(int number, int hitsPerSecond, const QString& reason);

  private:
    GdbSession& m_gdb;
    bool m_patches;
    bool m_hasCandidates = false;
    bool m_examinesStops = false;
};

} // namespace stopline::mi
