#pragma once

#include <QTemporaryDir>

namespace stopline {

/// A folder that lasts no longer than the session. A signal ends a session through std::quick_exit(), which
/// runs no destructors, so this one is deleted then too. Any thread can create and destroy one.
class TemporaryFolder : public QTemporaryDir {
  public:
    TemporaryFolder();
    explicit TemporaryFolder(const QString& pattern);
    ~TemporaryFolder();
    TemporaryFolder(const TemporaryFolder&) = delete;
    TemporaryFolder& operator=(const TemporaryFolder&) = delete;
};

} // namespace stopline
