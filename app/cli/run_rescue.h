#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QElapsedTimer>
#include <QTimer>

#include <cstdint>
#include <functional>

namespace stopline::app {

/// Saves the run after the user's connection is lost, or before a served run is terminated. It writes ever
/// larger recordings, and the last one that has fitted into the size and the time stays.
class RunRescue : public QObject {
  public:
    enum class Cause : std::uint8_t { HangUp, Termination };

    /// Reads STOPLINE_RESCUE_SIZE, and warns of a bad value.
    [[nodiscard]] static quint64 configuredBytes(replay::Uses<replay::NoticeApi> session);

    RunRescue(replay::UsesAll session, quint64 mostBytes);

    /// `done` is called once, possibly at once.
    void start(Cause cause, std::function<void()> done);
    [[nodiscard]] bool isActive() const { return static_cast<bool>(m_done); }
    /// Keeps what is saved so far. `why` says why there is no more.
    void finish(const QString& why);

  private:
    enum class Stage : std::uint8_t { Pausing, Calls, ShownRank, AllRanks };

    void look();
    void save(Stage stage);
    void onSaved(const QString& file, const Result<QString>& result);
    [[nodiscard]] QString whyTooLarge() const;
    void leaveNote(const QString& why) const;

    replay::UsesAll m_session;
    quint64 m_mostBytes;
    std::function<void()> m_done;
    Cause m_cause = Cause::HangUp;
    Stage m_stage = Stage::Pausing;
    Stage m_savedStage = Stage::Pausing;
    QString m_folder;
    QString m_savedFile;
    QElapsedTimer m_clock;
    QTimer m_watch;
    TaskGroup m_saving;
};

} // namespace stopline::app
