#pragma once

#include "replay/agent/past/rewind_budget.h"
#include "replay/agent/seekers/seeker_process.h"

#include <memory>

namespace stopline::agent {

/// Runs a second seeker that verifies one interval at a time, so that no search or move waits for it. It also
/// keeps the checkpoints at the end of the run, which serve only for that. RankReplays owns it.
class VerifyService {
  public:
    VerifyService(trace::DataControl& control, int controlDescriptor)
        : m_control(control), m_controlDescriptor(controlDescriptor) {}
    ~VerifyService();
    VerifyService(const VerifyService&) = delete;
    VerifyService& operator=(const VerifyService&) = delete;

    /// Replaces the query under way. `spareBytes` is the unused part of the budget.
    void ask(const seek::QueryContext& context, const seek::Query& query, const RewindBudget& budget,
             std::uint64_t spareBytes);
    /// Answers the query under way with an error. False if there is none.
    bool cancel();
    /// Bodies for Channel::Data.
    [[nodiscard]] std::vector<std::string> receive();
    void reaped(pid_t pid);
    [[nodiscard]] pid_t pid() const { return m_verifier ? m_verifier->pid() : 0; }
    [[nodiscard]] pollfd wait() const { return m_verifier ? m_verifier->wait() : pollfd{-1, 0, 0}; }

    /// Ends the checkpoints of the run's end that do not fit, and returns the size of the others.
    std::uint64_t limitCheckpoints(std::uint64_t bytes);
    [[nodiscard]] std::vector<pid_t> checkpoints() const;

  private:
    void refuse(std::uint64_t number, const std::string& why, seek::Answer::Dropped dropped);

    trace::DataControl& m_control;
    int m_controlDescriptor;
    std::unique_ptr<SeekerProcess> m_verifier;
    std::uint64_t m_number = 0;
    std::vector<std::string> m_refusals;
    std::vector<pid_t> m_dying;
};

} // namespace stopline::agent
