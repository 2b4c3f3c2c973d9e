#pragma once

#include <QDeadlineTimer>
#include <QTemporaryFile>

namespace stopline::explain {

/// The contents of a gzip file in a temporary one. Any other file stands for itself.
class UnpackedFile {
  public:
    UnpackedFile(const QString& path, QDeadlineTimer deadline);

    [[nodiscard]] const QString& path() const { return m_path; }
    /// A reason for the user, or empty.
    [[nodiscard]] const QString& error() const { return m_error; }

  private:
    QString unpack(QDeadlineTimer deadline);

    QString m_path;
    QString m_error;
    QTemporaryFile m_copy;
};

} // namespace stopline::explain
