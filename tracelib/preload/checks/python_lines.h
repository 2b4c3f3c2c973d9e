#pragma once

#include "tracelib/preload/checks/reporter.h"

namespace stopline::preload {

/// Finds the Python line of a call through mpi4py, whose own call sites say nothing to the user. It uses only
/// Python's stable ABI.
class PythonLines {
  public:
    struct Line {
        const char* file = nullptr; ///< valid while the call lasts
        int number = 0;             ///< 0: not a call from Python
    };

    PythonLines();
    /// Takes the interpreter's lock, so the caller must hold no other.
    [[nodiscard]] Line lineOf(CodeAddress site) const;
    /// Writes a record if the line differs from that of the previous call.
    void log(const CallMark& call, const Line& line);

  private:
    Word m_begin = 0; ///< the code of mpi4py
    Word m_end = 0;
    std::uint64_t m_lastFile = 0; ///< hash of its name
    int m_lastNumber = 0;
    std::uint16_t m_lastThread = 0;

    int (*m_isInitialized)() = nullptr;
    int (*m_lock)() = nullptr;
    void (*m_unlock)(int) = nullptr;
    void* (*m_currentFrame)() = nullptr;
    int (*m_lineNumber)(void*) = nullptr;
    void* (*m_code)(void*) = nullptr;
    void* (*m_attribute)(void*, const char*) = nullptr;
    const char* (*m_utf8)(void*, ssize_t*) = nullptr;
    void (*m_release)(void*) = nullptr;
    void* (*m_pendingError)() = nullptr;
    void (*m_clearError)() = nullptr;
};

} // namespace stopline::preload
