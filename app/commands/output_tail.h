#pragma once

#include <QByteArrayList>
#include <QString>

#include <chrono>

namespace stopline::app {

/// Keeps the last 256 KiB of a job's output for a report. CheckRun and MemoryCheckRun each own one.
class OutputTail {
  public:
    void add(const QByteArray& bytes) {
        constexpr qsizetype kKeptBytes = 256 << 10;
        m_bytes += bytes;
        m_latest = std::chrono::steady_clock::now();
        if (const qsizetype excess = m_bytes.size() - kKeptBytes; excess > 0) {
            m_bytes.remove(0, excess);
            m_omitted += excess;
        }
    }
    /// Returns true if output has come within this time, and the last line differs from those before it.
    [[nodiscard]] bool hasNewLineWithin(std::chrono::milliseconds time) const {
        QByteArrayList lines = m_bytes.left(m_bytes.lastIndexOf('\n') + 1).trimmed().split('\n');
        const QByteArray last = lines.takeLast();
        return std::chrono::steady_clock::now() - m_latest < time && !last.isEmpty() && !lines.contains(last);
    }
    [[nodiscard]] QString text() const {
        return (m_omitted > 0 ? QStringLiteral("[%1 earlier bytes are omitted]\n").arg(m_omitted)
                              : QString()) +
               QString::fromUtf8(m_bytes);
    }

  private:
    QByteArray m_bytes;
    qint64 m_omitted = 0;
    std::chrono::steady_clock::time_point m_latest;
};

} // namespace stopline::app
