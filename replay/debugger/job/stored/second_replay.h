// The debugger's side of tracelib/format/control/second_replay.h.
#pragma once

#include "replay/debugger/job/stored/alone_run.h"
#include "tracelib/files/store_lease.h"

#include <QSocketNotifier>

namespace stopline::replay {

/// Replays a stored rank unseen, once its first replay asks for that. The StoredRank of the first replay owns
/// it.
class SecondReplay {
  public:
    SecondReplay(std::shared_ptr<const StoredRank> rank, QString path, const RecordingFile& file);
    ~SecondReplay();
    SecondReplay(const SecondReplay&) = delete;
    SecondReplay& operator=(const SecondReplay&) = delete;

    /// The value of kSecondReplayVariable for the first replay. Empty if there can be no second one.
    [[nodiscard]] QString address() const;

  private:
    [[nodiscard]] QString addressWith(int start) const;
    void start();
    void finish(quint64 calls);

    std::shared_ptr<const StoredRank> m_rank;
    QString m_path;
    QByteArray m_journal;
    QByteArray m_input;
    QTemporaryFile m_sends;
    std::array<int, 2> m_pipe{-1, -1};
    QSocketNotifier m_asked{QSocketNotifier::Read};
    std::unique_ptr<files::StoreLease> m_files;
    std::unique_ptr<AloneRun> m_run;
};

} // namespace stopline::replay
