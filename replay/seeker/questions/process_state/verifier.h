#pragma once

#include "replay/protocol/verify_protocol.h"
#include "replay/seeker/questions/process_state/paused_region.h"

#include <chrono>

namespace stopline::verify {

class FrameFiller;
class MemoryDifferences;
struct RestingProbe;

/// Replays an interval between two checkpoints of the live rank, and compares the result with the second one.
/// It lives for one query, which must outlive it. See resources/docs/internals/verification.md.
class Verifier {
  public:
    Verifier(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
             Request request);

    [[nodiscard]] seek::Answer answer();

  private:
    [[nodiscard]] Verdict run();
    void addRacingAccess(Verdict& verdict);
    [[nodiscard]] seek::Mark findPresent();
    [[nodiscard]] seek::Mark momentOf(const seek::Root& truth);
    /// Compares the interval with the checkpoint, or with the live rank if that is null. False if the threads
    /// of the rank have kept it from a result.
    bool judge(const seek::Root& start, const seek::Root* truth, Verdict& verdict);
    /// For a live rank that judge() could not compare at its very place.
    [[nodiscard]] Verdict judgeAroundRegion(const seek::Root& start, const Verdict& failed, bool isInLoop);
    [[nodiscard]] std::unique_ptr<ProcessView> viewOfLive() const;
    [[nodiscard]] std::unique_ptr<seek::Probe> fork(const seek::Root& checkpoint);
    /// While the result lives, a search that takes too long throws. The paused code may never end.
    [[nodiscard]] std::shared_ptr<void> limitTime();
    void excusePassing(const seek::Root& start, MemoryDifferences& differences);
    [[nodiscard]] std::unique_ptr<seek::Probe> runTo(const seek::Root& start, const seek::Mark& end,
                                                     const FrameFiller& filler);
    /// Works like runTo(), and brings the threads to rest. Throws a SearchError if the replay does not get
    /// there.
    [[nodiscard]] RestingProbe replay(const seek::Root& start, const seek::Mark& end,
                                      const FrameFiller& filler);

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const seek::Mark& m_present;
    const std::vector<std::string>& m_libraries;
    Request m_request;
    std::chrono::steady_clock::time_point m_began = std::chrono::steady_clock::now();
    std::optional<PausedRegion> m_region; ///< stands for the place of the live rank
    std::uint64_t m_presentCalls = 0; ///< of a live rank that stands in a worker, if that ends the interval
    std::vector<seek::Address> m_pythonModules; ///< as at the start of the interval
};

} // namespace stopline::verify
