#pragma once

#include "replay/analyses/comparison/operation.h"
#include "replay/analyses/comparison/run_source.h"
#include "tracelib/format/logs/data_log.h"

namespace stopline::compare {

/// The data that one call has sent and delivered, by the base numbers of its buffers.
struct CallData {
    struct Piece {
        Block block;
        trace::TypeSignature signature;
    };
    std::multimap<std::uint32_t, Piece> sent;
    std::multimap<std::uint32_t, Piece> filled;
    std::vector<std::uint32_t> remembered; ///< The bases under which later calls use its buffers.
    trace::TypeSignature inPlaceType;
};

/// Data that a rank has read from a file, a pipe or a mapping.
struct FileRead {
    std::uint64_t hash = 0;
    std::uint64_t bytes = 0;
    bool binary = false;
};

/// Reads the call stream of a data log once, from the start. The source must outlive it.
class LogCursor {
  public:
    /// The reads of libc that it passes are added to `reads`, unless that is null.
    explicit LogCursor(RankSource& source, std::vector<FileRead>* reads = nullptr)
        : m_source(source), m_reads(reads) {}

    /// Returns the data of the call that ends with this event. It is empty if the log lacks that call. Events
    /// must ascend.
    [[nodiscard]] CallData dataOf(std::uint64_t endEvent);

  private:
    /// Returns null at the end of the log.
    [[nodiscard]] const trace::CallRecord* current();
    /// Makes the buffer hold `size` bytes from the current position on, if the log has them.
    bool fill(std::uint64_t size);
    /// Notes the input record at the current position.
    void noteRead(const trace::CallRecord& header);

    RankSource& m_source;
    std::vector<FileRead>* m_reads;
    bool m_started = false;
    bool m_ended = false;
    bool m_contentsEnded = false;
    std::uint64_t m_position = 0;
    std::uint64_t m_bufferStart = 0;
    std::string m_buffer;
};

} // namespace stopline::compare
