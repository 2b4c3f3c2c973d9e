// Passes a launcher's output on, keeps its end, and looks for a pattern in it.
#pragma once

#include <QProcess>
#include <QRegularExpression>

namespace stopline::replay {

class OutputRelay : public QObject {
    Q_OBJECT
  public:
    static constexpr qsizetype kKeptBytes = 256 << 10;

    /// Call it before the launcher starts. An empty pattern matches nothing.
    OutputRelay(QProcess& launcher, const QString& pattern);

    [[nodiscard]] QByteArray tail() const { return m_tail.right(kKeptBytes); }
    /// The pattern has not matched yet.
    [[nodiscard]] bool searches() const { return !m_pattern.pattern().isEmpty(); }

  signals:
    void matched(); ///< once

  private:
    void pass(QProcess& launcher, QProcess::ProcessChannel channel);
    void search(QByteArray& unfinished, const QByteArray& bytes);

    QRegularExpression m_pattern;
    QByteArray m_tail;
    std::array<QByteArray, 2> m_unfinished; ///< the last line of each channel
};

} // namespace stopline::replay
