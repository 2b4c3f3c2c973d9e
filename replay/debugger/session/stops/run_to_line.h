#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"

#include <QObject>
#include <QString>
#include <QVector>

#include <functional>
#include <map>

namespace stopline::replay {

struct Core;
class Notices;

/// Keeps the temporary breakpoints of Run to cursor, until each rank has stopped or ended. StopSystem owns
/// it.
class RunToLine : public QObject {

  public:
    explicit RunToLine(Core& core);

    void begin(const QString& location);
    /// Sets the breakpoint in one rank. `wanted` is the line of `location`.
    void prepare(RankProcess* rank, const QString& location, int wanted,
                 const std::function<void(const Refusal&)>& answer);
    void resume(RankProcess* rank);
    /// Resumes a live process in place of the past process that was on its way to the line.
    void takeOver(RankProcess* live);
    /// A rank that was sent somewhere has stopped, there or elsewhere, or has ended.
    void leave(RankProcess* rank);

  private:
    void reportEnded();

    Notices& m_notices;

    struct JobState {
        QString location;
        std::map<int, int> numbers; ///< It has gdb's breakpoint number for each rank.
        QVector<RankId> ended;      ///< These ranks have ended before they reached the line.
        bool moved = false;         ///< The user has been told that gdb chose another line.
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
