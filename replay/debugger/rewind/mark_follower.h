#pragma once

#include "replay/debugger/rewind/frame_values.h"

#include <QPointer>

namespace stopline::replay {

/// Runs a rank under gdb from its event to the last stop of a mark. It puts a breakpoint at the address, and
/// picks the visit by thread, ordinal, stack depth and values. An Approach owns it.
class MarkFollower : public QObject {
  public:
    struct Outcome {
        enum class Kind { Arrived, Missed, Failed };
        Kind kind = Kind::Arrived;
        bool doubtful = false; ///< This may be another visit of the address.
        Mark retry = {};       ///< After a miss, this is the nearest position that another attempt can reach.
    };
    using Done = std::function<void(const Outcome&, const QString& problem)>;

    /// Resumes the rank. When `done` is called, the breakpoint and the threshold are gone.
    MarkFollower(RankProcess& rank, const Target& target, Done done);
    /// Call it at each stop of the rank.
    void onStop();
    /// Leaves the rank alone, and never calls `done`.
    void cancel();
    [[nodiscard]] qint64 elapsedMs() const { return m_searching.elapsed(); }

  private:
    void insertBreakpoint();
    void examine(bool ownThread, const QVector<mi::Frame>& frames);
    void compare(bool ownThread, const FrameValues& found);
    void passOn();
    void arrive(bool doubtful = false);
    void miss(bool doubtful = false);
    void finish(const Outcome& outcome, const QString& problem = {});

    QPointer<RankProcess> m_rank;
    Mark m_mark;
    seek::Stop m_wanted;
    Done m_done;
    bool m_restored; ///< The rank only has to return from the signal handler of the stop's checkpoint.
    int m_breakpoint = 0;
    int m_passes = 0;  ///< It counts the passes of the wanted thread.
    int m_earlier = 0; ///< This is that thread's last visit before the ordinal that had the wanted values.
    VisitSearch m_visits;
    QElapsedTimer m_searching;
    bool m_othersPassed = false;
    /// No visit is certain then. A later one can have the same frames, and differ only in other memory.
    bool m_isUncountedPause = false;
    /// The rank has passed a visit that differs only in variables that may be unset.
    bool m_passedLikely = false;
    // A visit has had the wanted values in its innermost frame.
    bool m_ownMatched = false;
    bool m_otherMatched = false;
};

} // namespace stopline::replay
