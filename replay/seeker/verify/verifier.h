// Replays an interval between two checkpoints of the live rank, and compares the result with the second one.
// See resources/docs/internals/verification.md.
#pragma once

#include "gdbmi/agent/protocol/verify_protocol.h"
#include "replay/seeker/search/history_search.h"

namespace stopline::verify {

class FrameFiller;
struct RestingProbe;

class Verifier {
  public:
    Verifier(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query);

    [[nodiscard]] seek::Answer answer();

  private:
    [[nodiscard]] Verdict run();
    [[nodiscard]] seek::Mark findPresent();
    [[nodiscard]] seek::Mark momentOf(const seek::Root& truth);
    /// Compares the interval with the checkpoint, or with the live rank if that is null. False if the threads
    /// of the rank have kept it from a result.
    bool judge(const seek::Root& start, const seek::Root* truth, Verdict& verdict);
    [[nodiscard]] std::unique_ptr<seek::Probe> fork(const seek::Root& checkpoint);
    /// Throws a SearchError if the replay does not get there.
    [[nodiscard]] RestingProbe replay(const seek::Root& start, const seek::Mark& end,
                                      const FrameFiller& filler);

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const seek::Mark& m_present;
    const std::vector<std::string>& m_libraries;
    Request m_request;
    std::uint64_t m_presentCalls = 0; ///< of a live rank that stands in a worker, if that ends the interval
    std::vector<seek::Address> m_pythonModules; ///< as at the start of the interval
};

} // namespace stopline::verify
