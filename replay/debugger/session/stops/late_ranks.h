#pragma once

#include "tracelib/format/types.h"

#include <QString>
#include <QTimer>

#include <map>

namespace stopline::replay {

class NoticeApi;
class SessionEvents;

/// Keeps one notice for all processes that were told to stop and have not answered. A crowded host makes all
/// of its ranks late together. RankRouter owns it.
class LateRanks {
  public:
    /// The part of a rank that owes the answer.
    enum class Part : std::uint8_t { Agent, Gdb };

    LateRanks(NoticeApi& notices, SessionEvents& events);

    /// `process` only serves as a key.
    void add(const QObject* process, RankId rank, Part part);
    /// The notice goes away with the last process. Others than the late ones are ignored.
    void remove(const QObject* process);

  private:
    struct Late {
        RankId rank;
        Part part = Part::Agent;
    };

    [[nodiscard]] QString sentenceOn(Part part) const;
    void announceSoon();
    void announce();

    NoticeApi& m_notices;
    SessionEvents& m_events;
    std::map<const QObject*, Late> m_late;
    QString m_notice; ///< It is empty while none is shown.
    QTimer m_gathering;
};

} // namespace stopline::replay
