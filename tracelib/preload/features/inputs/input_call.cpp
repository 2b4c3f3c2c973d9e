#include "tracelib/preload/features/inputs/input_call.h"

#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/features/inputs/descriptors.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/log_reading.h"
#include "tracelib/preload/logs/data/stack_residue.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/logs/values/values.h"

#include <algorithm>
#include <cinttypes>
#include <pthread.h>
#include <unistd.h>

namespace stopline::preload {

using trace::InputRecord;
using trace::PastEnd;

namespace {

/// The result of a call in which its thread was cancelled.
constexpr long kCancelled = INT64_MIN;

constinit bool inputsEnabled = false;
constinit std::int64_t versionOfInputs = 0; ///< of the log; version 2 has 0 here
constinit LogRevision revisionOfInputs = LogRevision::First;
__thread std::uint64_t inputCursor __attribute__((tls_model("initial-exec")));
__thread std::uint64_t inputCount __attribute__((tls_model("initial-exec")));

void setInInput(bool inside) {
    std::atomic_signal_fence(std::memory_order_seq_cst); // no checkpoint may switch the mode from here on
    thread.inInput = inside;
    std::atomic_signal_fence(std::memory_order_seq_cst);
}

/// A thread that looks at the log again and again must not pass for one that works.
void setWaiting(bool waits) {
    if (threadLog.servesThread()) {
        threadOrder.setWaiting(waits);
    }
}

} // namespace

bool InputCall::enabled() {
    return inputsEnabled;
}

bool InputCall::isCurrentLog() {
    return versionOfInputs >= 3;
}

bool InputCall::logHas(LogRevision revision) {
    return revisionOfInputs >= revision;
}

void InputCall::countCall() {
    inputCount += thread.depth == 0 && !thread.inLibrary ? 1 : 0;
}

std::uint64_t InputCall::countOfThread() {
    return inputCount;
}

void InputCall::enable() {
    // A log that has inputs begins with one whose result is the version, and whose error is the revision.
    // Its data, if any, is the rank's pid.
    InputRecord own{};
    own.result = trace::kDataLogVersion;
    own.error = static_cast<std::int32_t>(LogRevision::Latest);
    if (!rank.replays()) {
        const std::int32_t shown = pidOfProgram();
        dataLog.logger.input(own, std::as_bytes(std::span(&shown, 1)));
    }
    const InputRecord* first =
        rank.replays() ? dataLog.replayer.findInput({.onlyFailure = true}, inputCursor) : &own;
    inputsEnabled = first != nullptr;
    versionOfInputs = inputsEnabled ? first->result : 0;
    if (inputsEnabled) {
        revisionOfInputs = isCurrentLog() ? static_cast<LogRevision>(first->error) : LogRevision::First;
        loggedDescriptors.start();
    }
    if (std::int32_t pid = 0; inputsEnabled && rank.replays() && first->data().size() == sizeof pid) {
        std::memcpy(&pid, first->data().data(), sizeof pid);
        // Nothing confines this replay, so it must not get the id of another process.
        rank.recordedPid = pid > 0 && kernel(SYS_kill, pid, 0) == -ESRCH ? pid : 0;
    }
    if (!logHas(LogRevision::Tasks)) {
        orderLocksOfGuile();
    }
}

InputCall::InputCall(const char* function)
    : m_function(function), m_outermost(!thread.inInput),
      m_active(inputsEnabled && m_outermost && !thread.inLibrary && dataLog.isUsable() && !isDisplaced()) {
    setInInput(true);
    countCall();
    if (m_active) {
        m_query.key = trace::contentHash(function, std::strlen(function));
        m_query.function = static_cast<std::uint32_t>(m_query.key);
        m_query.mainThread = isMainThread() && !dataLog.state.isShared();
    }
}

InputCall::~InputCall() {
    setInInput(!m_outermost);
    if (m_outermost && !thread.inLibrary) {
        if (rank.replays()) {
            stackResidue.noteReturn();
        }
        unsetFill.afterCall();
    }
}

InputCall& InputCall::of(std::int64_t argument) {
    m_query.key = (m_query.key ^ static_cast<std::uint64_t>(argument)) * 0x9e3779b97f4a7c15ULL;
    m_query.key ^= m_query.key >> 32;
    return *this;
}

InputCall& InputCall::named(const char* name) {
    if (m_active && name != nullptr) {
        m_name = name;
        of(toWord(trace::contentHash(name, std::strlen(name))));
    }
    return *this;
}

InputCall& InputCall::sleeps(bool can) {
    m_query.sleeps = can;
    return *this;
}

InputCall& InputCall::changes(bool only) {
    m_query.anyName = only;
    return *this;
}

InputCall& InputCall::needs(int descriptor) {
    m_needed = descriptor;
    return *this;
}

InputCall& InputCall::needsLog(bool needs) {
    m_needsLog = needs;
    return *this;
}

long InputCall::run(Call<> call, Filled filled) {
    return m_active && !isMainThread() ? runCancellable(call, filled) : perform(call, filled);
}

long InputCall::runCancellable(Call<> call, Filled filled) {
    void (*const onCancel)(void*) = [](void* argument) {
        if (!rank.replays()) {
            static_cast<const InputCall*>(argument)->log(kCancelled, {});
        }
        setInInput(false); // the destructor does not run
    };
    long result = 0;
    pthread_cleanup_push(onCancel, this);
    result = perform(call, filled);
    pthread_cleanup_pop(0);
    return result;
}

long InputCall::perform(Call<> call, Filled filled) {
    while (true) {
        if (m_active && rank.replays()) {
            if (const std::optional<long> result = replay(filled)) {
                return *result;
            }
            reportMissing();
            m_active = false;
        }
        // A checkpoint can be taken during a sleep. Its past process comes back here and asks the log.
        if (const auto result = m_query.sleeps && m_outermost ? rank.programThreads.sleepIn(call) : call()) {
            log(*result, *result < 0 ? Filled{} : filled);
            return *result;
        }
    }
}

long InputCall::runExpecting(long usual, Call<> call) {
    if (m_active && rank.replays()) {
        m_query.onlyFailure = true;
        const std::optional<long> result = replay({});
        return result ? *result : call();
    }
    const long result = call();
    if (result != usual) {
        log(result, {});
    }
    return result;
}

void InputCall::exchange(void* data, std::size_t bytes) {
    if (!m_active || bytes == 0) {
        return;
    }
    of(1);
    if (!m_replayed) {
        log(0, {data, bytes});
    } else if (!replay({data, bytes})) {
        CallReplayer& replayer = dataLog.replayer;
        replayer.end(replayer.atEndOfLog() ? PastEnd::Present : PastEnd::Failed, "calls %s", m_function);
    }
}

std::optional<std::uint64_t> InputCall::find() const {
    const std::optional<std::uint64_t> own =
        !m_query.mainThread && !m_query.onlyFailure && threadLog.servesThread()
            ? replayThreadInput(m_query.key)
            : std::nullopt;
    const LogReading reading;
    CallReplayer& replayer = dataLog.replayer;
    const InputRecord* record = own ? replayer.inputAt(*own) : replayer.findInput(m_query, inputCursor);
    if (record == nullptr) {
        return std::nullopt;
    }
    const auto position =
        static_cast<std::uint64_t>(reinterpret_cast<const std::byte*>(record) - replayer.callStream().data());
    inputCursor = std::max<std::uint64_t>(inputCursor, position + record->header.bytes);
    logUse.heldInput = position + 1;
    return position;
}

void InputCall::awaitTimeOf(std::uint64_t position) const {
    CallReplayer& replayer = dataLog.replayer;
    bool wasCancelled = false;
    std::uint64_t nextCall = 0;
    if (const LogReading reading; const InputRecord* record = replayer.inputAt(position)) {
        wasCancelled = record->result == kCancelled;
        nextCall = record->header.call;
    }
    if (wasCancelled) {
        for (;;) {
            logUse.heldInput = 0;
            pause(); // until the replay cancels the thread too
        }
    }
    // A sleeping thread wakes no earlier than it did live.
    while (m_query.sleeps && !m_query.mainThread && replayer.calls() + 1 < nextCall) {
        const timespec pause{0, 2'000'000};
        setWaiting(true);
        rank.programThreads.repeatableSleep([&] { return kernel(SYS_nanosleep, &pause, 0); });
    }
    setWaiting(false);
}

// A process that was restored during the wait can have a log that ends before the record.
std::optional<long> InputCall::replay(Filled filled) {
    const std::optional<std::uint64_t> position = find();
    if (position) {
        awaitTimeOf(*position);
    }
    const LogReading reading;
    logUse.heldInput = 0;
    const InputRecord* record = position ? dataLog.replayer.inputAt(*position) : nullptr;
    if (record == nullptr) {
        return std::nullopt;
    }
    const std::span<const std::byte> data = record->data();
    if (data.size() > filled.bytes || trace::contentHash(data.data(), data.size()) != record->hash) {
        dataLog.replayer.damaged();
    }
    std::ranges::copy(data, static_cast<std::byte*>(filled.data));
    m_replayed = true;
    errno = record->error;
    return record->result;
}

void InputCall::log(long result, Filled filled) const {
    if (!m_active || !rank.owner) { // the child of a fork returns here too
        return;
    }
    InputRecord record{};
    record.header.arguments = m_query.function;
    record.key = m_query.key;
    record.result = result;
    record.error = errno;
    record.byOtherThread = m_query.mainThread ? 0 : 1;
    std::size_t bytes = 0;
    if (filled.data != nullptr) {
        bytes = filled.upToResult ? std::min(filled.bytes, static_cast<std::size_t>(result)) : filled.bytes;
    }
    // A signal handler that logged a clock reading now would wait for this thread's lock on the log.
    const bool wasBusy = isMainThread() && std::exchange(valueLog.busy, true);
    const std::uint64_t position =
        dataLog.logger.input(record, {static_cast<const std::byte*>(filled.data), bytes});
    if (!m_query.mainThread && threadLog.servesThread()) {
        logThreadInput(position);
    }
    if (isMainThread()) {
        valueLog.busy = wasBusy;
    }
    errno = record.error;
}

/// Returns if the replay can make the call itself.
void InputCall::reportMissing() const {
    CallReplayer& replayer = dataLog.replayer;
    // A rank that runs alone has another environment, so it may well ask other questions.
    const bool forked = rank.dataControl->descendsFromLive();
    const bool impossible = m_needsLog || (m_needed >= 0 && (forked || isDisconnected(m_needed)));
    if (m_query.sleeps && !m_query.mainThread && (forked || impossible)) {
        while (true) {
            pause(); // the live thread is still waiting
        }
    }
    // Without further steps, another thread has only got ahead of the stopped live rank.
    StepCursor cursor = stepCursor;
    if (!impossible &&
        !(forked && (m_query.mainThread || (threadLog.servesThread() && threadLog.next(cursor))))) {
        return;
    }
    if (replayer.atEndOfLog() && (impossible || m_query.mainThread)) {
        replayer.end(PastEnd::Present, "calls %s", m_function);
    }
    if (impossible) {
        replayer.diverge(rank.header->eventCount.load(), "it calls %s, which the log does not have",
                         m_function);
    }
    replayer.noteDifference("calls %s(%s), which it did not do live", m_function, m_name);
}

} // namespace stopline::preload
