#pragma once

#include <cerrno>

namespace stopline::preload {

/// Restores errno at the end of a scope, so that the program does not see the errors of the library's own
/// work.
class KeepErrno {
  public:
    KeepErrno() = default;
    ~KeepErrno() { errno = m_saved; }
    KeepErrno(const KeepErrno&) = delete;
    KeepErrno& operator=(const KeepErrno&) = delete;

  private:
    int m_saved = errno;
};

} // namespace stopline::preload
