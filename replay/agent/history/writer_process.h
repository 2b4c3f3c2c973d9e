#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <sys/types.h>

namespace stopline::agent {

/// Lies in memory that the writer shares with the agent, who reads it after the writer's end.
struct WriterFailure {
    char why[400]; ///< The reason follows "because". It is empty if nothing has failed.
    bool isLackOfRoom;

    void set(const char* text, bool lacksRoom);
};

/// The processes that write a history. A stalled disk then stops neither the agent nor the rank. Owns one
/// such child. HistoryService has one for the log, and SetImage one for its image. The WriterFailure must lie
/// in shared memory, and outlive this object.
class WriterProcess {
  public:
    /// Forks a child that runs `work`, stores what that throws in `failure`, and exits. It dies with the
    /// agent.
    WriterProcess(const char* name, WriterFailure& failure, const std::function<void()>& work);
    /// Kills the child.
    ~WriterProcess();
    WriterProcess(const WriterProcess&) = delete;
    WriterProcess& operator=(const WriterProcess&) = delete;

    void reaped(pid_t pid, int status);
    /// Reaps the child, but waits for at most `patienceNs`.
    void awaitEnd(std::int64_t patienceNs);
    [[nodiscard]] bool isOver() const { return m_pid <= 0; }
    /// Call it once the child has ended. The text follows "because", and is empty after a success.
    [[nodiscard]] std::string whyFailed() const { return m_failure.why; }
    [[nodiscard]] bool lackedRoom() const { return m_failure.isLackOfRoom; }

  private:
    WriterFailure& m_failure;
    pid_t m_pid = 0;
};

} // namespace stopline::agent
