// Hashes of a few of the messages that a rank sends. Every run notes them, so that a re-execution with other
// data is noticed. It is only reported, because padding and the order of threads change data too.
#pragma once

#include "tracelib/format/logs/values.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

/// The count of calls alone chooses the samples, so each execution takes the same ones. Only the thread
/// that has called MPI first uses it. `Sent` owns it.
class SentSamples {
  public:
    /// Call it when the value log is open.
    void start();
    /// Counts a call that may send. Returns true if its message is to be a sample.
    bool countCall() {
        m_isDue = ++m_calls >= m_nextSample;
        return m_isDue;
    }
    [[nodiscard]] bool isDue() const { return m_isDue; }
    /// The message's begin must have been recorded.
    void take(const void* buffer, std::int64_t count, MPI_Datatype datatype);

  private:
    void noteAndCompare(std::int64_t item);

    std::uint64_t m_calls = 0;
    std::uint64_t m_nextSample = 0;
    std::uint64_t m_noted = 0;
    bool m_isDue = false;
    trace::ValueReader m_given; ///< It stands at the next recorded sample, or at the end of the log.
};

} // namespace stopline::preload
