#pragma once

#include "replay/debugger/link/agent_link.h"

namespace stopline::replay {

/// Whether the ranks of a job of this size get their gdbs only on demand. See STOPLINE_GDB_RANKS.
[[nodiscard]] bool defersGdbs(int ranks);

/// The debugger's end of the agent's RankTracer, which controls a live rank until it gets its gdb. The
/// RankProcess owns it, and the link must outlive it.
class AgentTracer : public QObject {
    Q_OBJECT
  public:
    enum class State : std::uint8_t {
        Unused, ///< The rank has not come to its gate.
        Seizing,
        Tracing,
        Releasing, ///< gdb is on its way.
        Over,      ///< gdb has the rank, or joins it as in a small job.
    };
    /// Stands for the agent's breakpoint in mi::StopEvent::breakpoints.
    static constexpr int kStopFunction = -1;

    AgentTracer(agent::AgentLink& link, QObject* parent);

    [[nodiscard]] State state() const { return m_state; }
    /// Returns true if the rank has been resumed, and has not stopped for the user since.
    [[nodiscard]] bool runs() const { return m_runs; }
    [[nodiscard]] quint64 stackPointer() const { return m_stackPointer; }
    /// See TracerReport::mayBeInWrapper.
    [[nodiscard]] bool mayBeInWrapper() const { return m_mayBeInWrapper; }
    /// These are the libraries at the last stop.
    [[nodiscard]] const QVector<mi::Library>& libraries() const { return m_libraries; }

    void seize();
    void resume();
    /// The rank pauses again when the stopped thread reaches `address`.
    void runTo(quint64 address);
    /// Notes that a pause is wanted. False if the agent cannot be asked for it now.
    [[nodiscard]] bool notePause();
    /// True, once, if that pause has not happened. Unlike a signal, it does not stay pending in the rank.
    [[nodiscard]] bool takeOwedPause() { return std::exchange(m_pauseOwed, false); }
    void startGdb();
    void finish() { m_state = State::Over; }

  signals:
    void seized();
    void stopped(const stopline::mi::StopEvent& event);
    void librariesChanged();
    void gdbNeeded();
    void released(); ///< gdb may now take the rank over.

  private:
    void onData(agent::DataHeader header, const QByteArray& bytes);

    agent::AgentLink& m_link;
    State m_state = State::Unused;
    QVector<mi::Library> m_libraries;
    quint64 m_stackPointer = 0;
    bool m_runs = false;
    bool m_mayBeInWrapper = false;
    bool m_pauseOwed = false;
};

} // namespace stopline::replay
