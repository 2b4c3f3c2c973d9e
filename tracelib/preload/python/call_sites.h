// Gives the MPI calls of a script the Python line that makes them, in place of an address in mpi4py.
#pragma once

#include "tracelib/preload/python/frame_reader.h"

namespace stopline::preload {

class PythonCallSites {
  public:
    struct Line {
        PythonObject code = nullptr; ///< null: the thread runs no script
        int instruction = 0;
    };

    explicit PythonCallSites(FrameReader& frames) : m_frames(frames) {}

    /// Of the thread's innermost frame of the user, or else of its innermost frame with a file.
    [[nodiscard]] Line callingLine() const;
    /// `native` itself if that is a better site: in an extension module that the user has built.
    [[nodiscard]] std::uint64_t siteOf(std::uint64_t native, std::uint16_t function);

  private:
    [[nodiscard]] std::uint64_t define(const Line& line, std::uint64_t key) const;

    FrameReader& m_frames;
    Memo<256> m_installedCallers;
    Memo<4096> m_sites;
};

} // namespace stopline::preload
