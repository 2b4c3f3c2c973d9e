// The library's end of a StreamRing.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

/// Never waits for the agent.
class StreamWriter {
  public:
    void open(trace::StreamRing& ring, std::int32_t agent);
    /// Returns 0 or an errno.
    int append(const std::byte* bytes, std::size_t size);
    /// Leaves a gap before a large piece, so that it suits a direct write. Returns 0 or an errno.
    int alignFor(const std::byte* bytes, std::size_t size);
    [[nodiscard]] std::uint64_t length() const { return m_length; }

  private:
    int turnChunk();
    [[nodiscard]] int writeToFile(const std::byte* bytes, std::size_t size, std::uint64_t position) const;

    trace::StreamRing* m_ring = nullptr;
    std::int32_t m_agent = 0;
    std::int32_t m_descriptor = 0;
    std::uint64_t m_length = 0;
    std::size_t m_chunk = 0;
    std::size_t m_start = 0;
    std::size_t m_used = 0;
};

} // namespace stopline::preload
