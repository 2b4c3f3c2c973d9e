// Tells a fault of this library from one of the program. The library is to blame if its own code faults,
// unless the address may have come from the program.
#pragma once

#include "tracelib/format/control/library_notices.h"

#include <csignal>
#include <ucontext.h>
#include <utility>

namespace stopline::preload {

/// While it exists, the thread works for one part of the library.
class LibraryWork {
  public:
    /// The program's memory that the work reads.
    enum class Reads : std::uint8_t {
        Anything, ///< arguments that may be invalid
        Buffer,   ///< a buffer that MPI has yet to read, and that is valid if it is mapped
        Accepted, ///< only what MPI has used without a fault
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

/// Not in a signal handler.
void prepareFaultReports();
/// In the handler of a fatal signal. If the library is to blame, it tells the agent and returns true.
bool reportLibraryFault(int signal, const siginfo_t& info, const ucontext_t& context);

} // namespace stopline::preload

/// The LibraryPart that has caused the signal of the calling thread. The debugger calls it at such a stop.
// NOLINTNEXTLINE(readability-identifier-naming): an exported name
extern "C" __attribute__((visibility("default"))) long
stopline_faulty_part(long signal, long code, long address, long instruction, long stack);
