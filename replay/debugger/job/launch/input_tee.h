// Standard input on its way to the launcher: passed on as it comes, and kept, so that another execution can be given it.
#pragma once

#include <QByteArray>
#include <QObject>
#include <QProcess>
#include <QSocketNotifier>
#include <QTimer>

#include <array>

namespace stopline::replay {

/// A launcher may never read its input, as with `--stdin none`, and the next command of a script then needs it. So the
/// first piece is only offered: it stays in our input until the launcher has read it.
class InputTee : public QObject {
    Q_OBJECT
  public:
    /// Reads from `fd`, which stays the caller's. `launcher` has not started yet, and outlives this.
    InputTee(int fd, QProcess& launcher, QObject* parent);
    ~InputTee() override;

    /// Begins when the launcher runs.
    void start();
    /// What has been passed on, up to kMostBytes.
    [[nodiscard]] const QByteArray& bytes() const { return m_bytes; }
    [[nodiscard]] bool ended() const { return m_ended; }     ///< by the end of the input, not by that of the job
    [[nodiscard]] bool cutShort() const { return m_cutShort; } ///< there was more than is kept

    static constexpr qsizetype kMostBytes = qsizetype(32) << 20;

  private:
    void read();
    void write();
    void keep(QByteArrayView bytes);
    void settleOffer();
    void end();

    int m_fd;
    std::array<int, 2> m_pipe{-1, -1}; ///< to the launcher
    QSocketNotifier m_readable{QSocketNotifier::Read};
    QSocketNotifier m_writable{QSocketNotifier::Write};
    QByteArray m_unwritten;
    QByteArray m_offer; ///< in the pipe, and still in our input
    QTimer m_offerWatch;
    QTimer m_later; ///< for a terminal that belongs to somebody else just now
    QByteArray m_bytes;
    bool m_ended = false;
    bool m_cutShort = false;
};

} // namespace stopline::replay
