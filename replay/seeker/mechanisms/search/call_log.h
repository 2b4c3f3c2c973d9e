#pragma once

#include "replay/seeker/mechanisms/probe/replays.h"

namespace stopline::seek {

/// Reads the rank's data log. Calls are named by their serial numbers. A search makes one for its query. The
/// records that it returns are valid as long as it lives.
class CallLog {
  public:
    CallLog(const Inquiry& inquiry, const Replays& replays);
    ~CallLog();
    CallLog(const CallLog&) = delete;
    CallLog& operator=(const CallLog&) = delete;

    /// Null if the call has not returned, or has only repeated an earlier one.
    [[nodiscard]] const trace::CallRecord* record(std::uint64_t call) const;
    /// The call that makes an event; the one after the log if none does.
    [[nodiscard]] std::uint64_t callOfEvent(std::uint64_t event) const;
    /// The last call before `call` that named the buffer with this base; null if it is not kept.
    [[nodiscard]] const trace::CallRecord* postOf(std::uint32_t base, std::uint64_t call) const;
    /// The first call after `call` that fills it; null if there is none yet.
    [[nodiscard]] const trace::CallRecord* completionOf(std::uint32_t base, std::uint64_t call) const;
    [[nodiscard]] std::string contents(std::uint64_t position, std::uint64_t size) const;
    /// The rank has had a logged input of libc after so many calls.
    [[nodiscard]] bool hasInputAfter(std::uint64_t calls) const;
    /// The segments with a logged call of this libc function.
    [[nodiscard]] std::set<std::uint64_t> segmentsWithInput(std::string_view function,
                                                            bool onlyFailed = false) const;
    /// The first record after a checkpoint that passes the test.
    const trace::CallRecord* find(const Root& from,
                                  const std::function<bool(const trace::CallRecord&)>& test) const;

  private:
    const Inquiry& m_inquiry;
    const Replays& m_replays;
    std::span<std::byte> m_streams[trace::kDataStreams];
};

} // namespace stopline::seek
