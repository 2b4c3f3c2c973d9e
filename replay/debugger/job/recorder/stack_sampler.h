// Stores the stacks of all stopped ranks of a job that is being saved.
#pragma once

#include "replay/debugger/job/recorder/flight_file.h"

#include <QTimer>

#include <deque>

namespace stopline::replay {

class ProgramKeeper;

/// FlightSave owns it as a child. The ProgramKeeper must outlive it.
class StackSampler : public QObject {
    Q_OBJECT
  public:
    struct Subject {
        RankId rank{0};
        QPointer<agent::AgentLink> link;
        std::vector<std::uint64_t> registers; ///< They belong to the shown thread of the stopped rank.
        bool hasFailed = false;
    };

    /// Starts at once. finished() comes from the event loop.
    StackSampler(const std::vector<Subject>& subjects, FlightFile file, const ProgramKeeper& programs,
                 QObject* parent);

  signals:
    void finished();

  private:
    void askNext(const QString& host);
    void countAnswer();
    void store(const Subject& subject, const QByteArray& answer) const;

    FlightFile m_file;
    const ProgramKeeper& m_programs;
    std::map<QString, std::deque<Subject>> m_waiting; ///< The keys are hosts.
    std::size_t m_awaited = 0;
    QTimer m_patience; ///< It runs from the last answer.
};

} // namespace stopline::replay
