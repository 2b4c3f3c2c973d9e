// Waiting for ranks to start, stop or end.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Keeps the last message that the user is shown from now on. Some requests fail with nothing but that.
class LastMessage : public QObject {
  public:
    explicit LastMessage(const Context& c);
    [[nodiscard]] const QString& text() const { return m_text; }

  private:
    QString m_text;
};

/// Returns the ranks without those that have yet to be spawned again, and without the peers of a rank that
/// runs alone.
[[nodiscard]] QVector<RankId> awaitedRanks(replay::Uses<replay::RankApi> session, QVector<RankId> ranks);
[[nodiscard]] Status checkLaunchBegan(const Context& c);

/// Waits until the ranks of a launch have their breakpoints. One that cannot be set is a failure.
Task<> awaitLaunch(Context& c);
enum class Ending { Allowed, Fails };
/// Waits for the next stop of the ranks, or of the focus if there are none.
Task<> awaitStop(Context& c, QVector<RankId> ranks, Ending ending);
/// Calls `resume`, and waits for the focus. Ranks that stay, or end before `goal`, are a failure.
Task<> resumeAndArrive(Context& c, std::function<void()> resume, QString goal);

} // namespace stopline::app
