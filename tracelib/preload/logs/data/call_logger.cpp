#include "tracelib/preload/logs/data/call_logger.h"

#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/logs/data/annotations.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/fortran_communicator.h"
#include "tracelib/preload/logs/data/message_labeller_calls.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/logs/data/written_data.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/process/library_work.h"

#include <algorithm>

namespace stopline::preload {

using trace::CallRecord;
using trace::DataLimit;

namespace {

/// Lower addresses are null or sentinels such as MPI_UNWEIGHTED.
constexpr Word kFirstAddress = 4096;
constexpr std::uint64_t kMostRestoredBroadcastBytes = 256;

[[gnu::always_inline]] inline Role requestRole(CallView call) {
    return call.has(Role::Requests) ? Role::Requests : Role::Request;
}

[[gnu::always_inline]] inline Role statusRole(CallView call) {
    return call.has(Role::Statuses) ? Role::Statuses : Role::Status;
}

[[gnu::always_inline]] inline bool saysNo(CallView call) {
    return call.has(Role::Flag) && *call.get<const int*>(Role::Flag) == 0;
}

bool movesData(Action action) {
    return action >= Action::Message && action <= Action::Pack;
}

/// A contiguous effect must have proved unreadable.
std::optional<Word> unreadableBlockOf(const Effect& effect, Word start) {
    const Word first = start + effect.offset;
    return effect.runs != 0 ? rank.readable.unreadableBlock(first, trace::runsOf(effect), effect.value)
                            : first;
}

/// MPI reuses the handle of a freed request.
HandleKey keyOfFreed(std::uint32_t serial) {
    return ~(HandleKey{1} << 62 | serial);
}

/// MPI has not checked the arguments yet, so only handles that are certainly valid may be examined.
bool canDescribeInAdvance(const LoggedCall& call) {
    const auto isValid = [&call](Role role) {
        const auto type = call.get<MPI_Datatype>(role);
        return !call.has(role) || dataLog.layouts.known(type) != nullptr ||
               (isPredefinedType(toWord(type)) && type != mpi.predefined.datatypeNull);
    };
    const Action action = call.spec->action;
    const bool isPlainCollective = action >= Action::Bcast && action <= Action::Exscan &&
                                   !call.has(Role::SendCounts) && !call.has(Role::RecvCounts) &&
                                   call.get<MPI_Comm>(Role::Comm) == mpi.predefined.world;
    return (action == Action::Message || action == Action::Access || isPlainCollective) &&
           isValid(Role::SendType) && isValid(Role::RecvType);
}

bool isTracedRequest(MPI_Request request) {
    const RankLock lock;
    std::uint32_t node = RequestTable::kNone;
    mpi.requestTable.find(&request, 1, &node);
    return node != RequestTable::kNone;
}

bool isPredefinedAttribute(Word key) {
    const Word keys[] = {MPI_TAG_UB, MPI_HOST,          MPI_IO,          MPI_WTIME_IS_GLOBAL,
                         MPI_APPNUM, MPI_UNIVERSE_SIZE, MPI_LASTUSEDCODE};
    return std::ranges::find(keys, key) != std::end(keys);
}

} // namespace

void CallLogger::open(trace::DataControl& control, LogState& state) {
    m_control = &control;
    m_state = &state;
    m_arrivals.open(state, m_pending);
    if (control.history.isOn != 0) {
        messageLabeller.open(control.history);
    }
    m_windows.open(control, m_record, m_streams[trace::kContentStream]);
    for (std::size_t i = 0; i < trace::kDataStreams; ++i) {
        m_streams[i].open(control, i);
    }
}

void CallLogger::noteCheckpoint() {
    m_windows.noteCheckpoint();
    m_arrivals.noteCheckpoint();
}

/// The agent may not have seen the newest checkpoint yet.
void CallLogger::pauseIfUnused() {
    m_control->recent.logIsUnused.store(0, std::memory_order_relaxed);
    const auto isFree = [](const trace::CheckpointSlot& slot) {
        return slot.state.load() == trace::CheckpointSlot::State::Free;
    };
    if (!isPaused() && std::ranges::all_of(m_control->slots, isFree)) {
        setPaused(true);
    }
}

void CallLogger::setPaused(bool paused) {
    const SpinGuard guard(m_writesCalls); // another thread may be between the parts of a record
    for (StreamWriter& stream : m_streams) {
        stream.setPaused(paused);
    }
}

void CallLogger::end(DataLimit limit) {
    DataLimit none = DataLimit::None;
    m_control->limit.compare_exchange_strong(none, limit);
}

[[gnu::always_inline]] inline void CallLogger::beginRecord() {
    const CallRecord header{};
    m_record.clear();
    m_record.append(&header, sizeof header);
    m_replayable = true;
}

void CallLogger::endOnError(int error) {
    if (error != 0) {
        m_control->diskError.store(error);
        end(DataLimit::Disk);
    }
}

[[gnu::always_inline]] inline void CallLogger::write(std::size_t stream, const std::byte* bytes,
                                                     std::size_t size) {
    endOnError(m_streams[stream].append(bytes, size));
}

[[gnu::always_inline]] inline void CallLogger::publishLength(std::size_t stream) {
    const std::uint64_t length = m_streams[stream].length();
    m_state->position.bytes[stream] = length;
    m_control->streams[stream].length.store(length, std::memory_order_release);
}

bool CallLogger::repeatsLastRecord(std::uint64_t key, const LoggedCall* call) {
    const std::span<const std::byte> effects = m_record.bytes().subspan(sizeof(CallRecord));
    const auto repeats = [&](std::uint64_t earlier) {
        const RepeatedCalls::Entry* last = m_state->repeated.find(earlier);
        return last != nullptr && last->size == effects.size() &&
               std::memcmp(last->effects, effects.data(), last->size) == 0;
    };
    const auto repeatsAnySite = [&] {
        const std::optional<Word> site = latestSites.siteOf(*call);
        return site && (*site == call->site || repeats(call->keyAt(*site)));
    };
    return repeats(key) && (call == nullptr || repeatsAnySite());
}

[[gnu::always_inline]] inline void CallLogger::commit(std::uint32_t function, std::uint64_t key,
                                                      const LoggedCall* call) {
    const std::span<std::byte> bytes = m_record.bytes();
    if (m_record.failed() || bytes.size() > UINT32_MAX) {
        end(DataLimit::Memory);
    }
    const std::uint64_t event = rank.recorder.lastEvent();
    const bool eventless = event == m_state->event;
    const SpinGuard guard(m_writesCalls);
    ++m_state->position.calls;
    m_state->event = event;
    if (!eventless || RepeatedCalls::alwaysHasRecord(function) || !repeatsLastRecord(key, call)) {
        auto& record = *reinterpret_cast<CallRecord*>(bytes.data());
        record = {0,        static_cast<std::uint32_t>(bytes.size()), m_state->position.calls, event,
                  function, static_cast<std::uint32_t>(key)};
        record.checksum = trace::recordChecksum(record);
        write(trace::kCallStream, bytes.data(), bytes.size());
        if (eventless) {
            m_state->repeated.store(key, bytes.subspan(sizeof(CallRecord)));
        }
        if (eventless && call != nullptr) {
            latestSites.note(*call);
        }
    }
    if (ended()) {
        return;
    }
    publishLength(trace::kContentStream);
    publishLength(trace::kCallStream);
    m_control->calls.store(m_state->position.calls, std::memory_order_release);
}

void CallLogger::value(std::uint32_t kind, std::int64_t result, std::span<const std::byte> bytes) {
    beginRecord();
    m_record.add(EffectKind::Result, 0, 0, static_cast<std::uint64_t>(result));
    if (!bytes.empty()) {
        m_record.add(EffectKind::Store, 0, 0, bytes.size());
        m_record.append(bytes.data(), bytes.size());
    }
    commit(kind, kind + 1);
}

[[gnu::flatten]] std::uint64_t CallLogger::input(trace::InputRecord record, std::span<const std::byte> data) {
    constexpr std::byte kPadding[8] = {};
    const std::size_t padding = trace::paddedTo8(data.size()) - data.size();
    record.header.function = trace::kInputRecord;
    record.header.bytes = static_cast<std::uint32_t>(sizeof record + data.size() + padding);
    record.store = {EffectKind::Store, 0, 0, 0, trace::InputRecord::kStoredBytes + data.size()};
    record.hash = trace::contentHash(data.data(), data.size());
    const SpinGuard guard(m_writesCalls);
    const std::uint64_t position = m_streams[trace::kCallStream].length();
    record.header.call = m_state->position.calls + 1;
    record.header.event = m_state->event;
    record.header.checksum = trace::recordChecksum(record.header);
    if (!ended()) {
        write(trace::kCallStream, reinterpret_cast<const std::byte*>(&record), sizeof record);
    }
    if (!data.empty() && !ended()) {
        write(trace::kCallStream, data.data(), data.size());
    }
    if (padding != 0 && !ended()) {
        write(trace::kCallStream, kPadding, padding);
    }
    if (!ended()) {
        publishLength(trace::kCallStream);
    }
    return position;
}

void CallLogger::threadInput(std::uint64_t key, std::int64_t result, std::span<const std::byte> data) {
    trace::InputRecord record{};
    record.header.arguments = trace::kThreadInput;
    record.key = key;
    record.result = result;
    input(record, data);
}

void CallLogger::setAside(std::uint64_t key, InterruptedCall& call) {
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        m_pending.claim(m_number, keyOf(m_requests[i]), toWord(m_requestVariables + i));
    }
    swapCall(call);
    beginRecord();
    m_record.add(EffectKind::Result, 0, 0, key);
    m_state->pollOpen = rank.header->pollOpen.load(std::memory_order_relaxed) != 0;
    commit(trace::kCallbackRecord, m_state->position.calls); // a key that never repeats
}

void CallLogger::takeUp(InterruptedCall& call) {
    swapCall(call);
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        m_pending.release(m_number, keyOf(m_requests[i]));
    }
}

template <const CallSpec* kSpec>
void CallLogger::before(const LoggedCall& logged, Pool<MPI_Status, 16>* statuses) {
    CallView call(logged, kSpec); // GCC would keep a const view in memory
    beginRecord();
    m_number = m_state->position.calls + 1;
    if (m_windows.concerns(call)) [[unlikely]] {
        ended() ? m_windows.close() : m_windows.before(call);
    }
    if (!m_arrivals.idle() && call.events != Events::None) {
        m_arrivals.beforeCall();
    }
    const Action action = call.spec->action;
    const auto count =
        static_cast<std::size_t>(call.has(Role::Requests) ? std::max<Word>(call.get(Role::Count), 0) : 1);
    m_statuses = call.get<MPI_Status*>(statusRole(call));
    m_requestCount = 0;
    if (action == Action::None && !(messageLabeller.isOn() && MessageLabeller::isMatchedProbe(call))) {
        return;
    }
    statuses = statuses != nullptr ? statuses : &m_ownStatuses;
    if (!m_requests.reserve(count) || !statuses->reserve(count)) {
        end(DataLimit::Memory);
        return;
    }
    if (isIgnored(m_statuses)) {
        m_statuses = statuses->data();
    }
    if (action == Action::Start || action == Action::Complete || action == Action::FreeRequest) {
        m_requests[0] = call.get<MPI_Request>(Role::RequestValue);
        if (const auto* requests = call.get<const MPI_Request*>(requestRole(call))) {
            std::copy_n(requests, m_requestCount = count, m_requests.data());
            m_requestVariables = requests;
        }
    } else if (action == Action::Pack && call.get(Role::Position) != 0) {
        m_before = call.element(Role::Position, 0);
    } else if (call.has(Role::SendBuffer) && call.has(Role::RecvBuffer)) {
        hashInPlaceData(call, m_record);
    }
    if (messageLabeller.isOn()) { // early arrivals would put the contents of messages into the log
        return messageLabeller.announce(call);
    }
    const bool posts = (call.spec->timing == Timing::Request || call.spec->timing == Timing::Epoch) &&
                       call.has(Role::RecvBuffer);
    if ((posts || action == Action::Start) && call.events != Events::None && !isPaused() &&
        m_arrivals.hasTime()) {
        expectArrivals(call);
    }
}

/// A message that is already waiting arrives in the call that starts its receive.
void CallLogger::expectArrivals(const LoggedCall& call) {
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        if (const std::uint32_t number = m_pending.find(keyOf(m_requests[i]));
            number != 0 && m_pending[number].persistent && !m_pending[number].active) {
            m_arrivals.expect(call, m_pending[number].effects.bytes(), number);
        }
    }
    if (EffectList* const transfers =
            canDescribeInAdvance(call) ? m_transfers.of(call, dataLog.layouts) : nullptr) {
        m_arrivals.expect(call, transfers->bytes(), 0);
    }
}

template <const CallSpec* kSpec>
bool CallLogger::after(const LoggedCall& logged, Word result) {
    CallView call(logged, kSpec); // GCC would keep a const view in memory
    if (ended()) {
        return true;
    }
    const CallSpec& spec = *call.spec;
    if (spec.returns == Returns::Handle) {
        m_record.add(EffectKind::ResultHandle, 0, 0, encodeHandle(result));
        if (spec.action == Action::CommFromFortran) {
            logPeerCount(call, result, m_record);
        }
    } else if (result != 0) {
        m_record.add(EffectKind::Result, 0, 0, static_cast<std::uint64_t>(result));
    }
    if (spec.returns == Returns::Code && result != MPI_SUCCESS) [[unlikely]] {
        logError(call);
    } else {
        act(call);
        logOutputs(call);
    }
    if (m_freedReceives != 0 && call.events != Events::None) [[unlikely]] {
        deliverFreed(call);
    }
    if (m_windows.concerns(call)) [[unlikely]] {
        logWindows(call, result == MPI_SUCCESS);
    }
    if (!m_arrivals.idle() && spec.events != Events::None) {
        endOnError(m_arrivals.afterCall(m_record, m_streams[trace::kContentStream]));
    }
    if (!writtenData.empty() && call.events == Events::Call) [[unlikely]] {
        writtenData.log(m_record);
    }
    m_state->pollOpen = rank.header->pollOpen.load(std::memory_order_relaxed) != 0;
    if (call.events == Events::Poll &&
        (rank.openPolls.load(std::memory_order_relaxed) >> pollSlot() & 1) != 0) {
        m_record.add(EffectKind::PollFailed);
    } else if (call.events == Events::None && rank.recorder.lastEvent() != m_state->event) {
        interrupt(GapCause::Error); // an error handler has communicated
    }
    if (call.events == Events::Call && rank.handlers.runs() != m_handlerRuns) [[unlikely]] {
        logHandlerRuns();
    }
    const std::uint64_t key = call.key();
    if (messageLabeller.isOn()) {
        messageLabeller.flush(key);
    }
    commit(spec.id, key, &logged);
    return m_replayable;
}

/// A checkpoint after the call makes later places exact again. A periodic timer would cause too many.
void CallLogger::logHandlerRuns() {
    constexpr std::uint64_t kRunsWithCheckpoint = 16;
    m_replayable = m_replayable && m_handlerRuns >= kRunsWithCheckpoint;
    m_handlerRuns = rank.handlers.runs();
    m_record.add(EffectKind::HandlersRan, 0, rank.handlers.lastSignal(), m_handlerRuns);
}

void CallLogger::interrupt(GapCause cause) {
    m_record.add(EffectKind::Gap, 0, 0, static_cast<std::uint64_t>(cause));
    m_replayable = false;
}

void CallLogger::interruptCompletion(const LoggedCall& call, GapCause cause) {
    const std::uint32_t number = m_pending.add(keyOf(*call.get<const MPI_Request*>(Role::Request)));
    if (number == 0) {
        return end(DataLimit::Memory);
    }
    m_pending[number].since = m_state->position.calls;
    m_pending[number].variable = call.get(Role::Request);
    m_pending[number].persistent = m_pending[number].active = false;
    m_pending[number].effects.add(EffectKind::Gap, 0, 0, static_cast<std::uint64_t>(cause));
}

bool CallLogger::interruptFor(std::uint32_t number) {
    const std::span<std::byte> effects =
        number != 0 ? m_pending[number].effects.bytes() : std::span<std::byte>();
    const auto* first = reinterpret_cast<const Effect*>(effects.data());
    if (effects.empty() || first->kind != EffectKind::Gap) {
        return false;
    }
    interrupt(static_cast<GapCause>(first->value));
    return true;
}

/// MPI does not define the state of buffers after an error, and an error handler is program code.
void CallLogger::logError(const LoggedCall& call) {
    const Action action = call.spec->action;
    if (messageLabeller.isOn() &&
        (exchangesData(action) || action == Action::Start || action == Action::Complete)) {
        messageLabeller.giveUp(trace::CountingObstacle::FailedCall);
    }
    // Programs often try to open or delete a file that does not exist.
    if (action == Action::UseFileName ? m_handlesFileNames : action != Action::None || m_hasErrorHandlers) {
        interrupt(GapCause::Error);
    }
    for (const Output& output : call.spec->outputs) {
        if (output.kind == Output::Kind::Handle && output.count < 0 &&
            call.words[output.argument] >= kFirstAddress) {
            storeHandle(call, output.argument, 0, output.bytes);
        }
    }
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        const std::uint32_t number = m_pending.findFor(m_number, keyOf(m_requests[i]));
        if (number != 0 && call.get<const MPI_Request*>(requestRole(call))[i] == mpi.predefined.requestNull) {
            m_pending.remove(number);
        }
    }
}

[[gnu::always_inline]] inline void CallLogger::act(CallView call) {
    switch (call.spec->action) {
    case Action::Pack:
        return logPacked(call);
    case Action::Start:
        return start(call);
    case Action::Complete:
        return complete(call);
    case Action::FreeRequest:
        return freeRequest();
    case Action::EndFileRead:
        return deliver(call, keyOf(call.get<MPI_File>(Role::File)), *m_statuses);
    case Action::SetAttribute:
        return keepPointer(call, 2);
    case Action::GetAttribute:
        if (readsWindowProperty(call)) {
            return;
        }
        if (!saysNo(call) && isPredefinedAttribute(call.words[1])) {
            m_record.add(EffectKind::StoreInteger, 2, 0,
                         static_cast<std::uint64_t>(**fromWord<int**>(call.words[2])));
        } else if (!saysNo(call)) {
            returnPointer(call, 2);
        }
        return;
    case Action::Allocate:
        rank.forkSafety.noteLent(*fromWord<const std::uintptr_t*>(call.words[2]));
        return store(call, 2, 0, sizeof(void*));
    case Action::AttachBuffer:
        return keepPointer(call, 0);
    case Action::DetachBuffer:
        return returnPointer(call, 0);
    case Action::CreateErrorHandler:
        m_hasErrorHandlers = true;
        return;
    case Action::SetFileErrorHandler:
        m_handlesFileNames |=
            m_hasErrorHandlers && fromWord<MPI_File>(call.words[0]) == mpi.predefined.fileNull;
        return;
    case Action::CallErrorHandler:
        return interrupt(GapCause::Error);
    case Action::StartGeneralized: // another thread may need MPI's object to complete the request
        interrupt(GapCause::GeneralizedRequest);
        return interruptCompletion(call, GapCause::GeneralizedRequest);
    case Action::Cancel: // another thread may be waiting for the request
        interruptFor(m_pending.find(keyOf(*call.get<const MPI_Request*>(Role::Request))));
        return;
    case Action::CompleteGeneralized: // it runs the free function of a freed request
        return m_hasFreedGeneralized ? interrupt(GapCause::GeneralizedRequest) : void();
    case Action::AskForPartition: // the program may then read before the completion
        m_pending[m_pending.find(keyOf(call.get<MPI_Request>(Role::RequestValue)))].unwatchedSince = 0;
        return saysNo(call) ? void() : interrupt(GapCause::Partition);
    default:
        if (movesData(call.spec->action)) {
            transfer(call);
        } else if (call.has(Role::File) && call.has(Role::SendBuffer)) {
            examineWrittenData(call);
        } else if (messageLabeller.isOn() && MessageLabeller::isMatchedProbe(call) && !saysNo(call)) {
            messageLabeller.noteProbe(call, *m_statuses);
        }
    }
}

[[gnu::always_inline]] inline void CallLogger::store(CallView call, std::uint32_t argument,
                                                     std::size_t offset, std::size_t bytes) {
    if (bytes > 0) {
        m_record.add(EffectKind::Store, argument, toWord(offset), bytes);
        m_record.append(fromWord<const char*>(call.words[argument]) + offset, bytes);
    }
}

void CallLogger::storeHandle(const LoggedCall& call, std::uint32_t argument, std::size_t index,
                             std::size_t bytes) {
    if (bytes != sizeof(Word)) {
        store(call, argument, index * bytes, bytes);
        return;
    }
    Word handle = 0;
    std::memcpy(&handle, fromWord<const char*>(call.words[argument]) + index * bytes, sizeof handle);
    m_record.add(EffectKind::StoreHandle, argument, toWord(index * bytes), encodeHandle(handle));
}

[[gnu::always_inline]] inline void CallLogger::logOutputs(CallView call) {
    const bool no = saysNo(call);
#pragma GCC unroll 5
    for (const Output& output : call.spec->outputs) {
        if (output.kind == Output::Kind::None) {
            break;
        }
        const auto count =
            static_cast<std::size_t>(output.count < 0 ? 1 : std::max<Word>(call.words[output.count], 0));
        if (call.words[output.argument] < kFirstAddress) {
            continue;
        }
        if (output.kind == Output::Kind::Plain) {
            store(call, output.argument, 0, count * output.bytes);
        } else if (output.kind == Output::Kind::Handle) {
            for (std::size_t i = 0; i < count; ++i) {
                storeHandle(call, output.argument, i, output.bytes);
            }
        } else if (!no) {
            store(call, output.argument, 0,
                  std::strlen(fromWord<const char*>(call.words[output.argument])) + 1);
        }
    }
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        if (call.get<const MPI_Request*>(requestRole(call))[i] != m_requests[i]) {
            storeHandle(call, call.argument(requestRole(call)), i, sizeof(MPI_Request));
        }
    }
    std::size_t statusCount = call.has(Role::Statuses) ? m_requestCount : 1;
    if (call.has(Role::OutCount)) {
        statusCount = static_cast<std::size_t>(std::max(*call.get<const int*>(Role::OutCount), 0));
        store(call, call.argument(Role::Indices), 0, statusCount * sizeof(int));
    }
    if (!no && call.get(statusRole(call)) >= kFirstAddress) {
        store(call, call.argument(statusRole(call)), 0, statusCount * sizeof(MPI_Status));
    }
}

void CallLogger::remember(const LoggedCall& call, std::uint32_t argument, std::uint32_t base) {
    m_record.add(EffectKind::Remember, argument, 0, base);
    if (!m_state->remember(base, call.words[argument])) {
        end(DataLimit::Memory);
    }
}

[[gnu::always_inline]] inline void CallLogger::logPayload(CallView call, const Effect& described,
                                                          std::uint64_t receivedBytes) {
    const std::uint64_t size =
        described.kind == EffectKind::Received ? std::min(described.value, receivedBytes) : described.value;
    if (size == 0 || ended()) {
        return;
    }
    const std::size_t at = m_record.bytes().size();
    constexpr std::size_t kPlainBytes = sizeof(Effect) + sizeof(trace::Payload);
    const std::size_t describedBytes = trace::effectBytes(described);
    std::byte* const room = m_record.extend(describedBytes);
    if (room == nullptr) {
        return;
    }
    std::memcpy(room, &described, kPlainBytes);
    if (describedBytes > kPlainBytes) {
        std::memcpy(room + kPlainBytes, &trace::payloadOf(described) + 1, describedBytes - kPlainBytes);
    }
    auto* effect = reinterpret_cast<Effect*>(room);
    effect->value = size;
    const Word start = m_state->base(call, effect->base);
    const bool transferred = effect->kind != EffectKind::Sent ||
                             (call.spec->timing == Timing::Now && call.spec->action != Action::Start);
    const LibraryWork work(trace::LibraryPart::DataLog,
                           transferred ? LibraryWork::Reads::Accepted : LibraryWork::Reads::Buffer);
    if (described.runs != 0 || !rank.readable.has(start + described.offset, size)) [[unlikely]] {
        if (const std::optional<Word> block = unreadableBlockOf(*effect, start)) {
            onUnreadable(*block, transferred);
            m_record.truncate(at);
            return;
        }
    }
    if (isPaused()) [[unlikely]] {
        m_record.truncate(at);
        return;
    }
    const bool isSent = described.kind == EffectKind::Sent;
    const bool isOmitted = !isSent && messageLabeller.isOn() && messageLabeller.omits(call, size);
    // The hash of kept contents follows from them.
    const bool isHashed = !messageLabeller.isOn() || ((isSent || isOmitted) && messageLabeller.samples(call));
    const bool isKept = !isSent && !isOmitted;
    const std::byte* bytes = isHashed || isKept ? m_state->packed(*effect, start) : nullptr;
    if (bytes == nullptr && (isHashed || isKept)) {
        end(DataLimit::Memory);
        return;
    }
    auto* payload = reinterpret_cast<trace::Payload*>(effect + 1);
    payload->hash = isHashed ? trace::contentHash(bytes, size) : 0;
    if (isOmitted) {
        payload->position = trace::kAbsentContents;
    } else if (isKept) {
        // The rank does not know where a shadow takes its checkpoints, before which the log can be dropped.
        const bool mayShare = !m_arrivals.idle() && m_control->forkHazard.load() == trace::ForkHazard::None;
        const auto earlier = mayShare ? m_arrivals.positionOf(effect->base, {bytes, size}) : std::nullopt;
        payload->position = earlier.value_or(m_streams[trace::kContentStream].length());
        if (!earlier) {
            write(trace::kContentStream, bytes, size);
        }
    } else if (size <= kMostRestoredBroadcastBytes && call.spec->action == Action::Bcast &&
               call.spec->timing == Timing::Now) {
        keepBroadcast(call, described);
    }
}

/// A root often broadcasts a decision that it takes by cycle counts. Its replay must follow the live one.
void CallLogger::keepBroadcast(const LoggedCall& call, const Effect& described) {
    trace::forEachBlock(described, [&](std::int64_t offset, std::uint64_t part) {
        store(call, described.base, static_cast<std::size_t>(offset), part);
    });
}

/// An invalid buffer is left to MPI, which faults as it does without Stopline. The log goes on until then, so
/// that the user can go back from the crash.
[[gnu::noinline]] void CallLogger::onUnreadable(Word buffer, bool transferred) {
    if (transferred) {
        rank.gpu.noteDeviceMemory();
    }
    if (transferred || rank.gpu.examineBuffer(buffer)) {
        end(DataLimit::Gpu);
    }
    m_lacksSentData = true;
}

/// For a buffer that the log does not read now. Device memory ends it at once, before the next fork.
void CallLogger::examineStart(Word buffer) {
    if (!rank.readable.has(buffer) && rank.gpu.examineBuffer(buffer)) [[unlikely]] {
        end(DataLimit::Gpu);
    }
}

void CallLogger::examineWrittenData(const LoggedCall& call) {
    const TypeLayout* layout =
        call.get(Role::SendCount) > 0 ? dataLog.layouts.of(call.get<MPI_Datatype>(Role::SendType)) : nullptr;
    if (layout != nullptr && layout->size > 0) {
        examineStart(call.get(Role::SendBuffer) +
                     (layout->runs.empty() ? layout->start : layout->runs.front().offset));
    }
}

void CallLogger::logPacked(const LoggedCall& call) {
    const auto bytes = static_cast<std::size_t>(call.element(Role::Position, 0) - m_before);
    if (const Word first = call.get(Role::RecvBuffer) + m_before;
        bytes > 0 && !rank.readable.has(first, bytes)) {
        return onUnreadable(first, true);
    }
    store(call, call.argument(Role::RecvBuffer), static_cast<std::size_t>(m_before), bytes);
    annotatePacking(call, m_record);
}

void CallLogger::onUnknownDatatype(const LoggedCall& call) {
    const Timing timing = call.spec->timing;
    if (messageLabeller.isOn()) { // its messages would not be counted
        end(DataLimit::Datatype);
    }
    if (timing == Timing::Now) {
        interrupt(GapCause::Datatype);
    } else if (timing == Timing::Request && !call.has(Role::Window)) {
        interruptCompletion(call, GapCause::Datatype);
    } else {
        end(DataLimit::Datatype);
    }
}

[[gnu::always_inline]] inline void CallLogger::postpone(CallView call, const Effect& effect,
                                                        std::uint32_t& number, std::uint32_t& lastBase) {
    const Timing timing = call.spec->timing;
    examineStart(call.words[effect.base] + effect.offset +
                 (effect.runs != 0 ? trace::runsOf(effect).front().offset : 0));
    if (number == 0) {
        if (timing == Timing::FileEnd) {
            number = m_pending.add(keyOf(call.get<MPI_File>(Role::File)));
        } else if (timing == Timing::Epoch) {
            number = m_pending.add(~HandleKey{m_state->position.calls}); // no handle
        } else {
            number = m_pending.add(keyOf(*call.get<const MPI_Request*>(Role::Request)));
        }
        if (number != 0 && call.has(Role::Window)) {
            m_pending.awaitEpoch(number, keyOf(call.get<MPI_Win>(Role::Window)), call.get<int>(Role::Target));
        }
    }
    PendingTransfers::Entry& entry = m_pending[number];
    entry.since = m_state->position.calls;
    entry.variable = call.get(Role::Request);
    entry.hasOwnHandle |= effect.kind == EffectKind::Received;
    entry.persistent = timing == Timing::Persistent;
    entry.active = !entry.persistent;
    const std::uint32_t base = filledBaseOf(number) + (effect.kind == EffectKind::Sent ? 1 : 0);
    if (base != lastBase) {
        remember(call, effect.base, lastBase = base);
    }
    entry.effects.add(effect.kind, base, effect.offset, effect.value, effect.runs);
    entry.effects.append(&effect + 1, trace::effectBytes(effect) - sizeof effect);
    if (number == 0 || entry.effects.failed()) {
        end(DataLimit::Memory);
    }
}

[[gnu::always_inline]] inline void CallLogger::transfer(CallView call) {
    EffectList* const transfers = m_transfers.of(call, dataLog.layouts);
    if (transfers == nullptr) {
        return onUnknownDatatype(call);
    }
    if (call.spec->action == Action::NeighborGather || call.spec->action == Action::NeighborAlltoall) {
        annotateNeighbors(call, m_record);
    }
    if (call.has(Role::SendBuffer) && call.has(Role::RecvBuffer)) {
        annotateInPlaceType(call, m_record);
    }
    if (messageLabeller.isOn()) {
        messageLabeller.noteTransfer(call, m_statuses);
    }
    const Timing timing = call.spec->timing;
    std::uint32_t number = 0;
    std::uint32_t lastBase = 0;
    for (const Effect& effect : *transfers) {
        if (timing == Timing::Now || (effect.kind == EffectKind::Sent && timing != Timing::Persistent)) {
            logPayload(call, effect, effect.kind == EffectKind::Received ? statusBytes(*m_statuses) : kWhole);
        } else {
            postpone(call, effect, number, lastBase);
        }
    }
    if (number != 0 && messageLabeller.isOn()) {
        messageLabeller.noteRequest(call, number);
    }
    if (number != 0 && timing != Timing::Persistent) {
        m_arrivals.activate(number, filledBaseOf(number));
        m_arrivals.markAbandoned(call, number, m_record);
    }
}

void CallLogger::start(const LoggedCall& call) {
    for (std::size_t i = 0; i < m_requestCount; ++i) {
        // Open MPI can give a started request another handle, even one that an earlier request has just left.
        std::uint32_t number = m_pending.find(keyOf(m_requests[i]));
        while (number != 0 && m_pending[number].active) {
            number = m_pending.find(keyOf(m_requests[i]), number);
        }
        if (number == 0) {
            if (call.events != Events::None &&
                !isTracedRequest(call.get<const MPI_Request*>(requestRole(call))[i])) {
                end(DataLimit::Function); // an unknown function has made it
            }
            continue;
        }
        m_pending.rename(number, keyOf(call.get<const MPI_Request*>(requestRole(call))[i]));
        m_pending[number].active = true;
        trace::forEachEffect(m_pending[number].effects.bytes(), [&](const Effect& effect) {
            if (messageLabeller.isOn()) {
                messageLabeller.noteStart(number, effect);
            }
            if (effect.kind == EffectKind::Sent) {
                logPayload(call, effect, kWhole);
            } else {
                m_arrivals.activate(number, effect.base);
            }
        });
    }
}

[[gnu::always_inline]] inline void CallLogger::complete(CallView call) {
    if (saysNo(call)) {
        return;
    }
    if (m_lacksSentData) [[unlikely]] {
        return onUnreadable(0, true); // MPI has survived the buffer
    }
    const LoggedCall& whole = call;
    const auto one = [this, &whole](Word index, Word status) {
        if (index >= 0) { // not MPI_UNDEFINED
            deliver(whole, keyOf(m_requests.data()[index]), m_statuses[status]);
        }
    };
    if (call.has(Role::Index)) {
        one(*call.get<const int*>(Role::Index), 0);
    } else if (call.has(Role::OutCount)) {
        for (int i = 0; i < *call.get<const int*>(Role::OutCount); ++i) {
            one(call.element(Role::Indices, i), i);
        }
    } else {
        for (Word i = 0; i < (call.has(Role::Requests) ? call.get(Role::Count) : 1); ++i) {
            one(i, i);
        }
    }
}

void CallLogger::deliver(const LoggedCall& call, HandleKey handle, const MPI_Status& status) {
    std::uint32_t number = m_pending.findFor(m_number, handle);
    if (interruptFor(number) && call.has(Role::RequestValue)) [[unlikely]] {
        return; // the request stays
    }
    while (number != 0) {
        const std::uint32_t next = m_pending.findFor(m_number, handle, number);
        PendingTransfers::Entry& entry = m_pending[number];
        trace::forEachEffect(entry.effects.bytes(), [&](const Effect& effect) {
            if (entry.active && effect.kind != EffectKind::Sent) {
                m_arrivals.complete(entry, effect.base, m_record);
                const std::uint64_t bytes = statusCancelled(status) ? 0 : statusBytes(status);
                if (messageLabeller.isOn()) {
                    messageLabeller.noteCompletion(number, status, bytes);
                }
                logPayload(call, effect, bytes);
            }
        });
        entry.active = false;
        if (!entry.persistent) {
            m_pending.remove(number);
        }
        number = next;
    }
}

void CallLogger::freeRequest() {
    const HandleKey handle = keyOf(m_requests[0]);
    const std::uint32_t number = m_pending.findFor(m_number, handle);
    if (number == 0) {
        return;
    }
    m_hasFreedGeneralized = interruptFor(number) || m_hasFreedGeneralized;
    PendingTransfers::Entry& entry = m_pending[number];
    bool receives = false;
    trace::forEachEffect(entry.effects.bytes(), [&](const Effect& effect) {
        receives = receives || (entry.active && effect.kind != EffectKind::Sent);
    });
    const RankLock lock;
    if (const std::optional<std::uint32_t> serial = receives ? mpi.freed.watch(handle) : std::nullopt) {
        m_pending.rename(number, keyOfFreed(*serial));
        ++m_freedReceives;
        return;
    }
    if (receives) {
        end(DataLimit::FreedReceive); // its data arrives at an unknown time
    }
    m_pending.remove(number);
}

/// The library keeps the request of a freed receive, and so learns in which call its data has arrived. That
/// call does not receive a message of its own, so the data counts as produced.
void CallLogger::deliverFreed(const LoggedCall& call) {
    const RankLock lock;
    if (rank.phase == Phase::Live) {
        mpi.freed.poll();
    }
    for (const FreedRequests::Freed& arrived : mpi.freed.takeArrivals()) {
        const std::uint32_t number = m_pending.find(keyOfFreed(arrived.serial));
        if (number == 0) {
            continue;
        }
        const bool hasMessage =
            arrived.status.MPI_SOURCE != MPI_ANY_SOURCE && !statusCancelled(arrived.status);
        trace::forEachEffect(m_pending[number].effects.bytes(), [&](const Effect& effect) {
            auto& data = const_cast<Effect&>(effect);
            data.kind = EffectKind::Produced;
            data.value = hasMessage ? std::min(effect.value, statusBytes(arrived.status)) : 0;
            if (messageLabeller.isOn()) {
                messageLabeller.noteCompletion(number, arrived.status, data.value);
            }
            logPayload(call, data, kWhole);
        });
        m_pending.remove(number);
        --m_freedReceives;
    }
}

void CallLogger::logWindows(const LoggedCall& call, bool succeeded) {
    if (const HandleKey window = succeeded ? m_windows.completedWindow(call) : 0; window != 0) {
        const int target = call.get<int>(Role::Target);
        m_pending.completeEpoch(window, !call.has(Role::Target), target, [&](PendingTransfers::Entry& entry) {
            trace::forEachEffect(entry.effects.bytes(), [&](const Effect& effect) {
                m_arrivals.complete(entry, effect.base, m_record);
                logPayload(call, effect, kWhole);
            });
        });
    }
    m_replayable = m_replayable && !m_windows.endsDirectSharing(call); // a checkpoint follows
    if (const DataLimit limit = m_windows.after(call, succeeded); limit != DataLimit::None) {
        end(limit);
    }
}

/// 0 if the pointer is not kept.
std::uint32_t CallLogger::keptBase(const LoggedCall& call, Word pointer) {
    for (std::uint32_t age = 1; age <= std::min(m_nextKept, kKeptPointers); ++age) {
        const std::uint32_t base = trace::kArgumentBases + (m_nextKept - age) % kKeptPointers;
        if (m_state->base(call, base) == pointer) {
            return base;
        }
    }
    return 0;
}

void CallLogger::keepPointer(const LoggedCall& call, std::uint32_t argument) {
    const std::uint32_t base = keptBase(call, call.words[argument]);
    remember(call, argument, base != 0 ? base : trace::kArgumentBases + m_nextKept++ % kKeptPointers);
}

void CallLogger::returnPointer(const LoggedCall& call, std::uint32_t argument) {
    const Word pointer = toWord(*fromWord<void**>(call.words[argument]));
    if (const std::uint32_t base = keptBase(call, pointer); base != 0) {
        m_record.add(EffectKind::StorePointer, argument, 0, base);
        return;
    }
    store(call, argument, 0, sizeof pointer); // a past process has the addresses of the live rank
}

void CallLogger::swapCall(InterruptedCall& other) {
    std::swap(m_record, other.record);
    std::swap(m_requests, other.requests);
    std::swap(m_requestCount, other.requestCount);
    std::swap(m_ownStatuses, other.ownStatuses);
    std::swap(m_statuses, other.statuses);
    std::swap(m_requestVariables, other.requestVariables);
    std::swap(m_number, other.number);
    std::swap(m_before, other.packingPosition);
}

void CallLogger::beginCallback(const LoggedCall& call, Callback& callback, bool copies,
                               InterruptedCall& interrupted) {
    swapCall(interrupted);
    callback.valueBase = keptBase(call, callback.value);
    callback.copyBase = copies ? trace::kArgumentBases + m_nextKept++ % kKeptPointers : Callback::kDeletes;
    beginRecord();
    m_record.add(EffectKind::Store, 0, 0, sizeof callback);
    m_record.append(&callback, sizeof callback);
    m_state->pollOpen = rank.header->pollOpen.load(std::memory_order_relaxed) != 0;
    commit(trace::kCallbackRecord, m_state->position.calls); // a key that never repeats
}

#define STOPLINE_INSTANTIATE(spec)                                                                           \
    template void CallLogger::before<spec>(const LoggedCall&, Pool<MPI_Status, 16>*);                        \
    template bool CallLogger::after<spec>(const LoggedCall&, Word);
STOPLINE_STAGE_VERSIONS(STOPLINE_INSTANTIATE)
#undef STOPLINE_INSTANTIATE

} // namespace stopline::preload
