// Decides whether a rank that runs alone has departed when it sends other data. See
// format/control/second_replay.h.
#pragma once

#include "tracelib/format/control/second_replay.h"
#include "tracelib/preload/base/kernel.h"

namespace stopline::preload {

class SendJudge {
  public:
    enum class Verdict {
        Departs, ///< both replays send the same data
        Varies,
        Unknown, ///< there is no second replay, or it has not come so far
    };

    /// Reads the environment, before the program can change it. A second replay starts to fill unset memory.
    void start();
    [[nodiscard]] bool isSecondReplay() const { return m_debugger != 0 && m_start < 0; }
    /// In the second replay, for each message.
    void report(const trace::SecondSend& send);
    /// In the first replay, for a message that differs from the recorded one. Waits for the second replay.
    Verdict judge(const trace::SecondSend& send, Word site);

  private:
    Verdict lookUp(const trace::SecondSend& send, long file);

    long m_debugger = 0;
    long m_sends = -1;
    long m_start = -1;
    std::int64_t m_beginNs = 0;
    std::uint64_t m_position = 0; ///< in the file
    std::uint32_t m_unreported = 0;
    /// A single unset byte can be equal in both replays by chance, so each call site is judged once.
    Word m_varyingSites[251] = {};
};
extern SendJudge sendJudge;

} // namespace stopline::preload
