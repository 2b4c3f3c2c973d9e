// Records why a rank is about to end. A call that fails fatally never returns, so its wrapper records no end
// event.
#pragma once

#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

/// While it exists, a fatal error of this thread's call also records the messages that the call has matched.
class PendingResult {
  public:
    /// `fill(DetailsView&, int code)` adds the status or the completions. It must outlive this object.
    template <typename Fill>
    PendingResult(FunctionId function, const Fill& fill)
        : m_function(function), m_fill(&fill), m_invoke([](const void* target, DetailsView& d, int code) {
              (*static_cast<const Fill*>(target))(d, code);
          }) {
        current = this;
    }
    ~PendingResult() { current = nullptr; }
    PendingResult(const PendingResult&) = delete;
    PendingResult& operator=(const PendingResult&) = delete;

    [[nodiscard]] FunctionId function() const { return m_function; }
    void describe(DetailsView& d, int code) const { m_invoke(m_fill, d, code); }

    [[gnu::tls_model("initial-exec")]] static inline constinit thread_local const PendingResult* current =
        nullptr;

  private:
    FunctionId m_function;
    const void* m_fill;
    void (*m_invoke)(const void*, DetailsView&, int);
};

/// The handle that the program has set for MPI_COMM_WORLD, or 0. MPICH cannot always be asked for it.
inline constinit std::atomic<Word> worldErrorHandler{0};

/// Stops before something that would end the rank, if a debugger is there. It stops once for each reason to
/// end. `code` is as MappingHeader::stopCode.
void stopBeforeEnd(trace::StopReason reason, std::int32_t code);
/// Call it when the rank has passed a NaN to a reduction. It waits until the flight recorder has saved the
/// job.
void holdAtNan();
/// Does the same for a signal that is about to end the rank.
void holdAtSignal(int signal);
/// Does the same for an uncaught exception. The interpreter is gone when the script ends the job.
void holdAtException();
/// Returns true if this process has not called MPI_Finalize, and its flight recorder wants it at its end.
[[nodiscard]] bool mustHoldAtExit();
/// Call it for an exit with code 0, once no handler can call MPI_Finalize any more.
void holdAtExit();

} // namespace stopline::preload
