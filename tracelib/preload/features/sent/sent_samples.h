// Hashes of a few of the messages that a rank sends. Every run notes them, so that a re-execution with other
// data is noticed. It is only reported, because padding and the order of threads change data too.
#pragma once

#include "tracelib/format/logs/values.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

/// The count of messages alone chooses the samples, so each execution takes the same ones. Only the thread
/// that has called MPI first uses it. `Sent` owns it.
class SentSamples {
  public:
    /// Call it when the value log is open.
    void start();
    /// Call it for each message whose begin has been recorded.
    void see(const void* buffer, std::int64_t count, MPI_Datatype datatype) {
        if (++m_messages == m_nextSample) [[unlikely]] {
            take(buffer, count, datatype);
        }
    }

  private:
    void take(const void* buffer, std::int64_t count, MPI_Datatype datatype);
    void noteAndCompare(std::int64_t item);

    std::uint64_t m_messages = 0;
    std::uint64_t m_nextSample = 0;
    std::uint64_t m_noted = 0;
    trace::ValueReader m_given; ///< It stands at the next recorded sample, or at the end of the log.
};

} // namespace stopline::preload
