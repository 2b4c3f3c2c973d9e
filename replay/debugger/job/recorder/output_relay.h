// Passes a launcher's output on, keeps its end, and looks for a pattern in it.
#pragma once

#include "tracelib/files/store.h"

#include <QProcess>
#include <QRegularExpression>

namespace stopline::replay {

/// FlightRecorder owns it.
class OutputRelay : public QObject {
    Q_OBJECT
  public:
    static constexpr qsizetype kKeptBytes = 256 << 10;

    /// Call it before the launcher starts. An empty pattern matches nothing.
    OutputRelay(QProcess& launcher, const QString& pattern);

    /// The journal in this store gives way to the output.
    void setFileStore(const files::Store& store) { m_store = store; }

    [[nodiscard]] bool hasLostOutput() const { return m_hasLostOutput; }
    [[nodiscard]] QByteArray tail() const { return m_tail.right(kKeptBytes); }
    /// The pattern has not matched yet.
    [[nodiscard]] bool searches() const { return !m_pattern.pattern().isEmpty(); }

  signals:
    void matched(); ///< It is emitted at most once.
    /// The output waits for room on this file system. The signal repeats, and no event loop runs meanwhile.
    void needsRoom(dev_t device);
    void said(const QString& text);

  private:
    void pass(QProcess& launcher, QProcess::ProcessChannel channel);
    [[nodiscard]] int writeWithRoom(int descriptor, QByteArrayView bytes);
    void search(QByteArray& unfinished, const QByteArray& bytes);

    QRegularExpression m_pattern;
    std::optional<files::Store> m_store;
    bool m_hasLostOutput = false;
    QByteArray m_tail;
    std::array<QByteArray, 2> m_unfinished; ///< These are the last lines of the two channels.
};

} // namespace stopline::replay
