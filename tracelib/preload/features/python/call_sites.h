// Gives the MPI calls of a script the Python line that makes them, in place of an address in mpi4py.
#pragma once

#include "tracelib/preload/rank/python/frame_reader.h"
#include "tracelib/preload/rank/python/python_stack.h"

namespace stopline::preload {

/// Finds and caches those sites. PythonRank owns it.
class PythonCallSites {
  public:
    struct Line {
        PythonObject code = nullptr; ///< Null means that the thread runs no script.
        int instruction = 0;
        std::uint64_t key = 0; ///< This is the key of the code object.
    };

    explicit PythonCallSites(FrameReader& frames) : m_frames(frames) {}

    /// Returns the line of the thread's innermost frame of the user, or else of its innermost frame with a
    /// file.
    [[nodiscard]] Line callingLine() const;
    /// Returns the site of a call. That is `native` itself if it lies in an extension module that the user
    /// has built.
    [[nodiscard]] std::uint64_t siteOf(std::uint64_t native, std::uint16_t function);
    /// Logs an uncaught exception as the checks would, with the innermost line of the user.
    static void logException(const char* text, const ScriptStack& stack);

  private:
    [[nodiscard]] const void* threadState() const;
    [[nodiscard]] static std::uint64_t define(const Line& line, std::uint64_t key);

    FrameReader& m_frames;
    std::uint64_t m_firstThread = threadPointer();
    const void* m_firstState = python.threadState();
    Memo<256> m_installedCallers;
    Memo<4096> m_sites;
};

} // namespace stopline::preload
