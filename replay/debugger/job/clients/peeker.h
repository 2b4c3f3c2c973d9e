#pragma once

#include "replay/debugger/job/rank_process.h"
#ifndef Q_MOC_RUN
#include "replay/protocol/peek_protocol.h"
#endif

#include <QPointer>

namespace stopline::replay {

class RankTable;

/// Reads the stack and the plain variables of one stopped process without its gdb. The process owns it. It
/// ends with the process, and then drops its handlers as gdb's session does.
class Peeker : public QObject {
    Q_OBJECT
  public:
    /// True if a peek can spare this process of a large job the start of its gdb.
    [[nodiscard]] static bool spares(const RankProcess& process, const RankTable& ranks);
    /// `live` is the rank's live process, whose agent answers for the past ones too.
    Peeker(RankProcess& process, RankProcess& live);

    /// The stack of the selected thread, from gdb if a peek fails. Peeked frames have the level -1: gdb also
    /// counts tail calls and some inlined ones, so an index would select the wrong frame there.
    void stack(const mi::GdbSession::Handler<QVector<mi::Frame>>& handler);
    /// The stack of a rank that its agent has stopped, before that stop is shown. It is empty after a
    /// failure.
    void stackAtReport(const std::function<void(const QVector<mi::Frame>&)>& handler);
    /// Evaluates in the innermost frame of `function`, or else in the program's innermost one.
    void value(const QString& function, const QString& expression,
               const std::function<void(const peek::Answer&)>& handler);

  private:
    struct Reply {
        peek::Answer answer;
        QVector<mi::Frame> frames; ///< These are the frames of the answer.
    };
    using AnswerHandler = std::function<void(const Reply&)>;

    /// A relay sends equal answers together, so they are decoded once.
    [[nodiscard]] static std::shared_ptr<const Reply> decode(const QByteArray& bytes);

    /// They are empty after a failure.
    void frames(const std::function<void(const QVector<mi::Frame>&)>& handler);
    /// The answer is empty if the process has left its stop meanwhile.
    void ask(peek::Request request, const AnswerHandler& handler);
    void send(peek::Request request, const AnswerHandler& handler);
    void forgetStop();
    [[nodiscard]] quint64 awaitedAddress() const;

    RankProcess& m_process;
    QPointer<RankProcess> m_live;
    std::map<quint64, AnswerHandler> m_open;
    std::map<quint64, QVector<mi::Frame>> m_frames; ///< It has the stacks of this stop, by awaitedAddress().
};

} // namespace stopline::replay
