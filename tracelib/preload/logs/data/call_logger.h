// Writes the effects of the live rank's calls to the data log.
#pragma once

#include "tracelib/format/logs/input_record.h"
#include "tracelib/preload/logs/data/arrival_watch.h"
#include "tracelib/preload/logs/data/attribute_callbacks.h"
#include "tracelib/preload/logs/data/pending_transfers.h"
#include "tracelib/preload/logs/data/stream_writer.h"
#include "tracelib/preload/logs/data/transfers.h"
#include "tracelib/preload/logs/data/window_logger.h"
#include "tracelib/preload/rank/mpi/frequent_calls.h"

namespace stopline::preload {

/// The value of a Gap effect.
enum class GapCause : std::uint8_t { Error, GeneralizedRequest, Partition, Datatype };

/// Writes the data log of the live rank, and is part of `dataLog`. Each logged call passes before() and then
/// after(). Only the thread that has the CallTurn may use it, unless a function says otherwise.
class CallLogger {
  public:
    struct InterruptedCall {
        EffectList record;
        Pool<MPI_Request, 16> requests;
        std::size_t requestCount = 0;
        const MPI_Request* requestVariables = nullptr;
        Pool<MPI_Status, 16> ownStatuses;
        MPI_Status* statuses = nullptr;
        std::uint64_t number = 0;
        Word packingPosition = 0;
    };

    void open(trace::DataControl& control, LogState& state);

    /// `statuses` is room for those that the program ignores, if other calls can come between.
    /// `kSpec` selects the version of before() and after(); see frequent_calls.h.
    template <const CallSpec* kSpec>
    void before(const LoggedCall& logged, Pool<MPI_Status, 16>* statuses);
    /// Returns the status or statuses to pass to MPI: the length of a message is needed even if the program
    /// ignores it.
    [[nodiscard]] MPI_Status* statuses() const { return m_statuses; }
    /// Returns false if a replay cannot pass this call.
    template <const CallSpec* kSpec>
    bool after(const LoggedCall& logged, Word result);
    /// Logs a clock reading or random bytes.
    void value(std::uint32_t kind, std::int64_t result, std::span<const std::byte> bytes);

    /// Completes the record, logs it and returns its position. Any thread may call this.
    std::uint64_t input(trace::InputRecord record, std::span<const std::byte> data);
    /// Does the same for a record of thread_log.h.
    void threadInput(std::uint64_t key, std::int64_t result, std::span<const std::byte> data = {});
    /// Logs the begin of the call in progress, which has this key, because another thread's call comes
    /// between.
    void setAside(std::uint64_t key, InterruptedCall& call);
    void takeUp(InterruptedCall& call);

    /// Sets the call in progress aside until takeUp(), and logs the callback with the bases that it chooses.
    void beginCallback(const LoggedCall& call, Callback& callback, bool copies, InterruptedCall& interrupted);

    void noteCheckpoint();
    /// Stops writing if the rank has no checkpoint. It still follows requests and windows, so that a later
    /// checkpoint can replay from resume() on.
    void pauseIfUnused();
    void resume() { setPaused(false); }
    [[nodiscard]] bool isPaused() const { return m_streams[trace::kCallStream].isPaused(); }
    [[nodiscard]] WindowLogger& windows() { return m_windows; }
    [[nodiscard]] const PendingTransfers& pending() const { return m_pending; }

    /// Ends the log. Any thread may call this.
    void end(trace::DataLimit limit);
    [[nodiscard]] bool ended() const {
        return m_control->limit.load(std::memory_order_relaxed) != trace::DataLimit::None;
    }

  private:
    /// Pointers that MPI keeps and returns later: attribute values and the attached buffer.
    static constexpr std::uint32_t kKeptPointers = 240;
    static constexpr std::uint64_t kWhole = ~std::uint64_t{0};

    void setPaused(bool paused);
    void swapCall(InterruptedCall& other);
    void beginRecord();
    void commit(std::uint32_t function, std::uint64_t key, const LoggedCall* call = nullptr);
    [[nodiscard]] bool repeatsLastRecord(std::uint64_t key, const LoggedCall* call);
    void publishLength(std::size_t stream);
    void endOnError(int error);
    void write(std::size_t stream, const std::byte* bytes, std::size_t size);

    void act(CallView call);
    void logOutputs(CallView call);
    void logHandlerRuns();
    void logError(const LoggedCall& call);
    void store(CallView call, std::uint32_t argument, std::size_t offset, std::size_t bytes);
    void storeHandle(const LoggedCall& call, std::uint32_t argument, std::size_t index, std::size_t bytes);
    void remember(const LoggedCall& call, std::uint32_t argument, std::uint32_t base);
    void interrupt(GapCause cause);
    /// Makes the call that completes the new request a gap.
    void interruptCompletion(const LoggedCall& call, GapCause cause);
    /// Makes the call a gap if the completion of this pending transfer would be one.
    bool interruptFor(std::uint32_t number);

    static std::uint32_t filledBaseOf(std::uint32_t number) {
        return trace::kArgumentBases + kKeptPointers + 2 * number;
    }
    void expectArrivals(const LoggedCall& call);
    void transfer(CallView call);
    /// Enters an effect that takes place later. `number` and `lastBase` start at 0, and belong to the call.
    void postpone(CallView call, const Effect& effect, std::uint32_t& number, std::uint32_t& lastBase);
    void onUnknownDatatype(const LoggedCall& call);
    void logPayload(CallView call, const Effect& described, std::uint64_t receivedBytes);
    void keepBroadcast(const LoggedCall& call, const Effect& described);
    void onUnreadable(Word buffer, bool transferred);
    void examineStart(Word buffer);
    void examineWrittenData(const LoggedCall& call);
    void logPacked(const LoggedCall& call);
    void start(const LoggedCall& call);
    void complete(CallView call);
    void deliver(const LoggedCall& call, HandleKey handle, const MPI_Status& status);
    void freeRequest();
    void deliverFreed(const LoggedCall& call);
    void logWindows(const LoggedCall& call, bool succeeded);

    std::uint32_t keptBase(const LoggedCall& call, Word pointer);
    void keepPointer(const LoggedCall& call, std::uint32_t argument);
    void returnPointer(const LoggedCall& call, std::uint32_t argument);

    trace::DataControl* m_control = nullptr;
    LogState* m_state = nullptr;
    StreamWriter m_streams[trace::kDataStreams];
    std::atomic<bool> m_writesCalls{false}; ///< This lock guards the call stream.
    TransferDescriptions m_transfers;
    PendingTransfers m_pending;
    WindowLogger m_windows;
    ArrivalWatch m_arrivals;
    std::uint32_t m_nextKept = 0;
    bool m_hasErrorHandlers = false;
    bool m_handlesFileNames = false; ///< MPI_FILE_NULL may have an error handler of the program.
    bool m_hasFreedGeneralized = false;
    std::size_t m_freedReceives = 0; ///< This counts the freed receives whose data has not arrived.
    /// The log lacks the data of a started send whose buffer seems to be invalid.
    bool m_lacksSentData = false;
    std::uint64_t m_handlerRuns = 0; ///< This is the count as it was last logged.

    // The remaining members describe the call in progress.
    EffectList m_record;
    Pool<MPI_Request, 16> m_requests; ///< These are the requests as they were before the call.
    std::size_t m_requestCount = 0;
    const MPI_Request* m_requestVariables = nullptr;
    Pool<MPI_Status, 16> m_ownStatuses;
    MPI_Status* m_statuses = nullptr;
    std::uint64_t m_number = 0; ///< Calls count from 1, and get their number at their begin.
    Word m_before = 0;          ///< This is the packing position.
    bool m_replayable = false;
};

} // namespace stopline::preload
