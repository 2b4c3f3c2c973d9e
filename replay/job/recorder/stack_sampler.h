// Reads the stacks of saved ranks that are outside MPI.
#pragma once

#include "replay/job/recorder/flight_save.h"

namespace stopline::replay {

class ProgramKeeper;

/// It stops each rank for a moment, which can make a system call fail. So it is only for a job that is about
/// to be ended.
class StackSampler : public QObject {
    Q_OBJECT
  public:
    /// Starts at once. finished() comes from the event loop.
    StackSampler(const FlightLinks& links, FlightFile file, const ProgramKeeper& programs, QObject* parent);

  signals:
    void finished();

  private:
    void onAnswer(RankId rank, agent::AgentLink* link, const QByteArray& answer);
    void store(RankId rank, const agent::AgentLink& link, const QByteArray& answer) const;

    FlightFile m_file;
    const ProgramKeeper& m_programs;
    std::size_t m_awaited = 0;
    QTimer m_patience;
};

} // namespace stopline::replay
