#pragma once

#include <QString>

#include <chrono>
#include <optional>

namespace stopline::replay {

/// Notices when a rank that runs alone makes no more calls, and tells where its threads are. AloneRun owns
/// it.
class HangWatch {
  public:
    static constexpr std::chrono::milliseconds kLookInterval{250};

    struct Report {
        QString text; ///< It completes "Rank N ...".
        bool isFinal; ///< The replay will not go on.
    };

    /// `recorded` is the duration of the whole job, or 0 if that is unknown.
    explicit HangWatch(std::chrono::nanoseconds recorded) : m_recorded(recorded) {}

    /// Call it every kLookInterval while the rank is in the program's code. Looks are counted in place of
    /// time, which also passes while the user has suspended the command.
    [[nodiscard]] std::optional<Report> look(int pid, quint64 calls);

  private:
    /// Numbers of looks since the last call.
    struct Silence {
        int looks = 0;
        int sleeping = 0; ///< No thread ran at this many looks.
        int blocked = 0;  ///< At this many looks in a row, no thread could wake up by itself.
    };

    std::chrono::nanoseconds m_recorded;
    quint64 m_calls = 0;
    Silence m_silence;
    int m_toldLooks = 0; ///< Only a much longer silence is reported again.
};

} // namespace stopline::replay
