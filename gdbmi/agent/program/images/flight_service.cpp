#include "gdbmi/agent/program/images/flight_service.h"

#include "gdbmi/agent/host/agent_hold.h"
#include "gdbmi/agent/host/agent_process.h"
#include "gdbmi/agent/program/images/image_error.h"
#include "gdbmi/agent/program/images/memory_saver.h"
#include "gdbmi/agent/program/images/process_description.h"
#include "gdbmi/agent/program/live/pmix_connection.h"
#include "gdbmi/agent/program/logs/thread_rings.h"
#include "gdbmi/agent/protocol/image_sum.h"
#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/processor/restoration.h"
#include "tracelib/format/control/crash_slot.h"
#include "tracelib/format/control/recorder_holds.h"

#include <csignal>

namespace stopline::agent {

namespace {

/// A piece is copied several times on its way. Larger ones leave the processor's cache, and malloc's heap.
constexpr std::uint64_t kImagePieceBytes = std::uint64_t{256} << 10;

std::uint64_t lastEventInLog(DataLogFiles& files, const trace::CheckpointInfo& since) {
    const std::uint64_t begin = since.position.bytes[trace::kCallStream];
    const std::uint64_t end = std::max(files.flush().bytes[trace::kCallStream], begin);
    const std::string calls = files.read(trace::kCallStream, {begin, end - begin});
    std::uint64_t event = since.event;
    for (auto rest = std::as_bytes(std::span(calls));
         const trace::CallRecord* record = trace::validRecord(rest);) {
        event = record->event;
        rest = rest.subspan(record->bytes);
    }
    return event;
}

/// Sends an image's data in pieces. The rank does not depend on its agent, so waiting never blocks it.
class ImageSender {
  public:
    explicit ImageSender(Connection& recorder) : m_recorder(recorder) {}

    void add(std::string_view bytes) {
        m_piece.append(bytes);
        if (m_piece.size() >= kImagePieceBytes) {
            sendPiece();
        }
    }

    /// Returns the digest.
    std::string finish() {
        sendPiece();
        return m_hash.finish();
    }

  private:
    void sendPiece() {
        constexpr int kPatienceMs = 60'000;
        m_recorder.flushFor(kPatienceMs);
        if (!m_recorder.open() || m_recorder.queued() > 0) {
            throw ImageError("the recorder has stopped reading");
        }
        m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::ImageData, m_sent}, m_piece));
        m_hash.add(m_piece);
        m_sent += m_piece.size();
        m_piece.clear();
    }

    Connection& m_recorder;
    ImageSum m_hash;
    std::string m_piece;
    std::uint64_t m_sent = 0;
};

void awaitImageEntry(const ReplayProcess& process) {
    constexpr std::int64_t kPatienceNs = 30'000'000'000;
    for (const std::int64_t deadline = monotonicNs() + kPatienceNs;
         process.replay().image.ready.load() == 0;) {
        if (process.pid() <= 0 || hasEnded(process.pid()) || monotonicNs() > deadline) {
            throw ImageError("its checkpoint could not be forked: the host is out of memory or processes");
        }
        ::usleep(1000);
    }
}

} // namespace

FlightService::FlightService(Connection& recorder, Mapping& mapping, trace::DataControl& control,
                             DataLogFiles& files, CheckpointSet& checkpoints, std::uint32_t holds)
    : m_recorder(recorder), m_mapping(mapping), m_control(control), m_files(files),
      m_checkpoints(checkpoints), m_records(holds != 0) {
    m_control.holdsFailure = holds;
}

void FlightService::obey(const Fields& command) {
    const std::string what = textField(command, "do");
    if (what == "keep") {
        keep(unsignedField(command, "near", 0));
    } else if (what == "resume") {
        m_kept.clear();
        if (unsignedField(command, "last", 0) != 0) {
            m_pmixConnection.emplace();
            storeAndWake(m_control.holdsFailure, 0);
        } else if (unsignedField(command, "nan", 0) != 0) {
            storeAndWake(m_control.holdsFailure, m_control.holdsFailure.load() & ~trace::kHoldAtNan);
        }
    } else if (what == "save") {
        CheckpointImage image;
        image.age = unsignedField(command, "age", 0);
        image.save = unsignedField(command, "save", 0);
        image.order = unsignedField(command, "order", 0);
        try {
            if (image.age >= m_kept.size()) {
                const bool assigned = image.age == 0 && m_control.assignments.count.load() != 0;
                throw ImageError(assigned ? "it has taken no checkpoint since your assignment" : "");
            }
            save(m_kept[image.age], image);
        } catch (const ImageError& error) {
            m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::NoImage, 0}, error.what()));
        }
    }
}

void FlightService::update() {
    const bool initialised = m_mapping.header().worldRank.load() >= 0;
    if (const pid_t pid = m_mapping.header().pid.load(); initialised && !std::exchange(m_hasSeenInit, true)) {
        m_libraries.holdUsersCode(pid);
    }
    if (!m_records) {
        return;
    }
    if (!m_pmixConnection && initialised) {
        m_pmixConnection = copyPmixConnection(m_mapping.header().pid.load());
    }
    dropSurvivedCrash();
}

void FlightService::dropSurvivedCrash() {
    trace::CheckpointSlot& slot = trace::crashSlot(m_control);
    if (slot.state.load() == trace::CheckpointSlot::State::Ready &&
        m_mapping.guard().header().eventCount.load() > slot.info.event) {
        // The program can overwrite the slot.
        if (const pid_t pid = slot.pid.load(); pid > 0 && isDescendant(pid)) {
            ::kill(pid, SIGKILL);
        }
        slot.state = trace::CheckpointSlot::State::Free;
    }
}

void FlightService::reaped(pid_t pid, int status) {
    for (const Kept& one : m_kept) {
        one.process->reaped(pid, status);
    }
}

/// The end event of a call is counted a moment before the call is in the log.
std::uint64_t FlightService::loggedEvent() const {
    constexpr int kMostLooks = 200;
    for (int look = 0;; ++look) {
        m_mapping.guard().look();
        const trace::MappingHeader& header = m_mapping.guard().header();
        if (header.insideCall.load() != 0 || header.pollOpen.load() != 0 || m_control.inCall.load() == 0) {
            return header.eventCount.load();
        }
        if (look == kMostLooks) { // a signal may have struck in that moment
            const std::uint64_t event = header.eventCount.load();
            const auto newest = nearestCheckpoint(m_checkpoints.all(), event);
            const bool endIsMissing =
                event % 2 == 0 && newest && lastEventInLog(m_files, m_checkpoints.all()[*newest]) < event;
            return endIsMissing ? event - 1 : event;
        }
        ::usleep(500);
    }
}

/// Newest first. An image has no room for a stop of the debugger, or for the user's assignments.
std::vector<trace::CheckpointInfo> FlightService::chooseCheckpoints(std::uint64_t nearEvent) const {
    std::vector<trace::CheckpointInfo> all;
    std::ranges::copy_if(
        m_checkpoints.all(), std::back_inserter(all), [this](const trace::CheckpointInfo& one) {
            return m_records || (one.kind != trace::CheckpointKind::AtStop &&
                                 (one.replayed == 0 || one.replayed == trace::kStandsInForLive) &&
                                 one.assignments == m_control.assignments.count.load());
        });
    std::vector<trace::CheckpointInfo> chosen;
    const std::optional<std::size_t> newest = nearestCheckpoint(all, m_lastEvent);
    if (!newest) {
        return chosen;
    }
    chosen.push_back(all[*newest]);
    for (const std::size_t older : {nearestCheckpoint(all, nearEvent).value_or(0), std::size_t{0}}) {
        if ((older == 0 || nearEvent != 0) && all[older].position.calls < chosen.back().position.calls) {
            chosen.push_back(all[older]);
        }
    }
    return chosen;
}

void FlightService::keep(std::uint64_t nearEvent) {
    m_kept.clear();
    m_lastEvent = loggedEvent();
    m_rings = copyThreadRings(m_control); // first, so that the log has all earlier steps
    const trace::LogPosition logEnd = m_files.flush();
    if (m_control.limit.load() != trace::DataLimit::None) {
        return;
    }
    trace::LogPosition end = logEnd;
    for (const trace::CheckpointInfo& checkpoint : chooseCheckpoints(nearEvent)) {
        std::unique_ptr<ReplayProcess> process = prepareFork(end);
        if (!process) {
            return;
        }
        m_checkpoints.startAt(*process, checkpoint);
        m_kept.push_back({std::move(process), checkpoint, std::exchange(end, checkpoint.position)});
    }
    if (m_records) {
        keepCrash(logEnd);
    }
}

std::unique_ptr<ReplayProcess> FlightService::prepareFork(trace::LogPosition end) {
    auto process = std::make_unique<ReplayProcess>(m_mapping.guard().header(), end);
    if (!process->valid()) {
        return nullptr;
    }
    process->replay().image.wanted = 1;
    return process;
}

/// A rank that still runs may have handled its signal.
void FlightService::keepCrash(trace::LogPosition end) {
    using State = trace::CheckpointSlot::State;
    constexpr std::int64_t kPatienceNs = 2'000'000'000;
    trace::CheckpointSlot& slot = trace::crashSlot(m_control);
    if (!hasEnded(m_mapping.guard().header().pid.load())) {
        return;
    }
    for (const std::int64_t deadline = monotonicNs() + kPatienceNs;
         slot.state.load() == State::Claimed && monotonicNs() < deadline;) {
        ::usleep(1000);
    }
    if (slot.state.load() != State::Ready || slot.info.event != m_lastEvent) {
        return;
    }
    if (std::unique_ptr<ReplayProcess> process = prepareFork(end); process && process->start(slot)) {
        m_kept.push_back({std::move(process), slot.info, end});
    }
}

void FlightService::save(const Kept& kept, CheckpointImage image) {
    awaitImageEntry(*kept.process);
    const trace::MappingHeader& header = kept.process->header();
    processor::Features features = processor::features();
    image.checkpoint = kept.checkpoint;
    image.logEnd = kept.logEnd;
    image.lastEvent = m_lastEvent;
    image.rings = image.age == 0 ? m_rings : std::vector<ImageRing>();
    image.instructions = std::move(features.instructions);
    image.registers = std::move(features.registers);
    image.controlBytes = sizeof m_control;
    image.entry = kept.process->replay().image.entry;
    image.header = {header.stopFunction, header.libraryBase, header.mpiLinked, header.worldRank,
                    header.worldSize};
    image.process = describeProcess(kept.process->pid());

    ImageSender sender(m_recorder);
    const auto send = [&sender](std::string_view bytes) { sender.add(bytes); };
    if (image.age == 0 || image.isOfCrash()) {
        image.carried = m_libraries.save(kept.process->pid(), send);
    }
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        const std::uint64_t end = kept.logEnd.bytes[stream];
        for (std::uint64_t at = kept.checkpoint.position.bytes[stream]; at < end; at += kImagePieceBytes) {
            const ContentRange range{at, std::min(end - at, kImagePieceBytes)};
            const std::string bytes = m_files.read(stream, range);
            if (bytes.size() != range.bytes || !m_files.stillHas(stream, at)) {
                throw ImageError("its data log has been discarded (raise --log-size)");
            }
            sender.add(bytes);
        }
    }
    saveMemory(kept.process->pid(), m_libraries, image, send);
    if (hasEnded(kept.process->pid())) {
        throw ImageError("its checkpoint has ended while it was read");
    }
    image.digest = sender.finish();
    const std::string description =
        encodeData({DataHeader::Kind::ImageEnd, kept.checkpoint.event}, wire::encode(std::move(image)));
    if (description.size() > kMaxFrameBytes) {
        throw ImageError("its memory is too fragmented");
    }
    m_recorder.send(Channel::Data, description);
}

} // namespace stopline::agent
