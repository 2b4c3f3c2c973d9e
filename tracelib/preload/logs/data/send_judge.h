// Decides whether a rank that runs alone has departed when it sends other data. See
// format/control/second_replay.h.
#pragma once

#include "tracelib/format/control/second_replay.h"
#include "tracelib/preload/base/kernel.h"

namespace stopline::preload {

/// Compares the first replay's messages with those of the second. Each of the two processes has one instance,
/// `sendJudge`.
class SendJudge {
  public:
    enum class Verdict {
        Departs, ///< Both replays send the same data.
        Varies,
        Unknown, ///< There is no second replay, or it has not come so far.
    };

    /// Reads the environment, before the program can change it. A second replay starts to fill unset memory.
    void start();
    [[nodiscard]] bool isSecondReplay() const { return m_debugger != 0 && m_start < 0; }
    /// Call it in the second replay, for each message.
    void report(const trace::SecondSend& send);
    /// Call it in the first replay, for a message that differs from the recorded one. It waits for the second
    /// replay.
    Verdict judge(const trace::SecondSend& send, Word site);

  private:
    Verdict lookUp(const trace::SecondSend& send, long file);

    long m_debugger = 0;
    long m_sends = -1;
    long m_start = -1;
    std::int64_t m_beginNs = 0;
    std::uint64_t m_position = 0; ///< This is the position in the file.
    std::uint32_t m_unreported = 0;
    /// A single unset byte can be equal in both replays by chance, so each call site is judged once.
    Word m_varyingSites[251] = {};
};
extern SendJudge sendJudge;

} // namespace stopline::preload
