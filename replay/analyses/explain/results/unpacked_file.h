#pragma once

#include <QDeadlineTimer>
#include <QTemporaryFile>

namespace stopline::explain {

/// Unpacks a gzip file into a temporary file, which lasts as long as this object. Any other file stands for
/// itself.
class UnpackedFile {
  public:
    UnpackedFile(const QString& path, QDeadlineTimer deadline);

    [[nodiscard]] const QString& path() const { return m_path; }
    /// Returns a reason for the user, or empty.
    [[nodiscard]] const QString& error() const { return m_error; }

  private:
    QString unpack(QDeadlineTimer deadline);

    QString m_path;
    QString m_error;
    QTemporaryFile m_copy;
};

} // namespace stopline::explain
