#pragma once

#include "replay/agent/logs/regenerated_contents.h"
#include "replay/agent/logs/regenerator.h"
#include "replay/agent/past/replay_starter.h"

#include <list>

namespace stopline::agent {

/// The agent's part of domino logging. It lists the logged messages, drops those that the debugger can
/// regenerate, and runs the replays that regenerate this rank's sends. RewindService owns it. Only under
/// DataUse::Domino does it change the log.
class DominoService {
  public:
    DominoService(LoggedRank& rank, const ShownPast& past, ReplayStarter& starter)
        : m_rank(rank), m_past(past), m_starter(starter) {}

    void sendMessageList(std::span<const LoggedMessage> messages) const;
    void regenerate(const commands::Regenerate& sends);
    void cancelRegenerations() { m_regenerators.clear(); }
    /// Takes regenerated contents and lists of dropped ones, and ignores other data.
    void handleData(DataHeader header, std::string_view body);
    /// Wakes the replays whose contents have come back, and forwards the regenerated sends.
    void update();
    void reaped(pid_t pid, int status) const;

  private:
    void releaseRegenerated() const;

    LoggedRank& m_rank;
    const ShownPast& m_past;
    ReplayStarter& m_starter;
    std::list<Regenerator> m_regenerators;
    RegeneratedContents m_regenerated{m_rank.control, m_rank.files};
};

} // namespace stopline::agent
