// Compares what a past process prints with the output of the live rank.
#pragma once

#include "tracelib/preload/logs/data/call_replayer.h"

namespace stopline::preload {

/// ReplayLayer owns the one instance. The live rank calls beforeCheckpoint(), and each past process calls
/// start() before it compares anything.
class OutputCheck {
  public:
    /// Notes which streams the program has not redirected.
    void beforeCheckpoint(trace::DataControl& data);
    /// Call it in a new past process. It collects those streams in files of their own.
    void start(const trace::DataControl& data, trace::ReplayControl& replay);
    /// Compares the lines that were printed since the last time, all of them before call number `call`.
    void compare(CallReplayer& replayer, std::uint64_t call);
    /// Makes each later line of stdout reach its file at once. The caller must not be inside stdio.
    void unbuffer() const;

  private:
    /// Returns the size of the stream's file, or -1 if the descriptor leads elsewhere.
    [[nodiscard]] std::int64_t collected(std::size_t stream) const;

    const trace::LiveOutput* m_live = nullptr;
    trace::OutputCursor* m_cursors = nullptr; ///< It is null in the live process.
    const char* m_copies[trace::LiveOutput::kStreams] = {};
    bool m_connected[trace::LiveOutput::kStreams] = {};
    char m_chunk[trace::OutputCursor::kChunkBytes] = {};
};

} // namespace stopline::preload
