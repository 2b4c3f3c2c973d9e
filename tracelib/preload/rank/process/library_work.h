#pragma once

#include "tracelib/format/control/library_notices.h"

#include <atomic>
#include <utility>

namespace stopline::preload {

/// While it exists, the thread works for one part of the library. A handler of faults reads that to decide
/// who is to blame.
class LibraryWork {
  public:
    /// The program's memory that the work reads.
    enum class Reads : std::uint8_t {
        Anything, ///< It reads arguments that may be invalid.
        Buffer,   ///< It reads a buffer that MPI has yet to read, and that is valid if it is mapped.
        Accepted, ///< It reads only what MPI has used without a fault.
    };
    struct State {
        trace::LibraryPart part;
        Reads reads;
    };

    LibraryWork(trace::LibraryPart part, Reads reads) : m_before(std::exchange(current, {part, reads})) {
        std::atomic_signal_fence(std::memory_order_seq_cst);
    }
    ~LibraryWork() {
        std::atomic_signal_fence(std::memory_order_seq_cst);
        current = m_before;
    }
    LibraryWork(const LibraryWork&) = delete;
    LibraryWork& operator=(const LibraryWork&) = delete;

    [[nodiscard]] static State ofThisThread() { return current; }

  private:
    [[gnu::tls_model("initial-exec")]] static inline constinit thread_local State current{};

    State m_before;
};

} // namespace stopline::preload
