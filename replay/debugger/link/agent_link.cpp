#include "replay/debugger/link/agent_link_impl.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/process_end.h"
#include "replay/protocol/link_timeout.h"
#include "tracelib/reader/clock_shift.h"
#include "replay/protocol/staging_transfer.h"
#include "replay/protocol/fault_text.h"

#include <QFile>
#include <QSysInfo>
#include <QPointer>
#include <QTimer>

#include <cstring>

namespace stopline::agent {
namespace {

/// A rank that dies with its agent is gone a moment after it, on a busy machine some more.
constexpr int kDyingMs = 1500;
constexpr int kDyingStepMs = 10;
/// The recorder of a larger job keeps only the used bytes of each rank's buffers.
constexpr int kMostRanksWithWholeBuffers = 32;

void setProgress(RankStatus& status, const messages::Progress& progress) {
    status.event = EventIndex{progress.event};
    status.insideCall = progress.insideCall;
    status.pollOpen = progress.pollOpen;
    status.replay.calls = progress.loggedCalls;
    status.replay.inCall = progress.inLoggedCall;
}

RankStatus statusFrom(const messages::State& state) {
    RankStatus status;
    status.pid = state.pid;
    status.state = state.state;
    status.inHold = state.inHold;
    status.atGate = state.atGate;
    status.reason = state.reason;
    status.code = state.code;
    status.stopFunction = state.stopFunction;
    status.libraryBase = state.libraryBase;
    status.mpiLinked = state.mpiLinked;
    status.worldRank = state.worldRank;
    status.worldSize = state.worldSize;
    status.alive = state.alive;
    status.waitStatus = state.waitStatus;
    status.endedWithJob = state.endedWithJob;
    status.retired = state.retired;
    status.gdbPid = state.gdbPid;
    status.gdbOutdated = state.gdbOutdated;
    status.provisional = state.provisional;
    status.formerProcesses = state.formerProcesses;
    status.background = state.background;
    status.recordingOff = state.recordingOff;
    status.ended = !state.alive;
    status.gdbLoss = fromNative(state.gdbLoss);
    status.replay = ReplayStatus::from(state.replay, state.progress);
    setProgress(status, state.progress);
    return status;
}

} // namespace

AgentLink::AgentLink() : m_impl(std::make_unique<Impl>()) {
    m_impl->link = this;
    m_impl->transport = std::make_unique<LinkTransport>(
        [this](const QByteArray& bytes) { m_impl->send(Channel::Mi, bytesView(bytes)); });
}

AgentLink::~AgentLink() = default;

const Hello& AgentLink::hello() const {
    return m_impl->hello;
}
const RankStatus& AgentLink::status() const {
    return m_impl->status;
}
bool AgentLink::connected() const {
    return !m_impl->closed;
}
mi::MiTransport* AgentLink::gdb() {
    return m_impl->transport.get();
}
const QByteArray& AgentLink::values() const {
    return m_impl->values;
}
const trace::RankImage& AgentLink::image() const {
    return m_impl->image;
}
void AgentLink::releaseBlocks(std::uint64_t upTo) {
    trace::releaseBlocks(m_impl->image, upTo);
    if (m_impl->packsStaging && m_impl->image.blocks.empty()) {
        m_impl->image.blocks.shrink_to_fit();
        m_impl->image.staging.shrink_to_fit();
    }
}

const RewindState& AgentLink::rewindState() const {
    return m_impl->rewind;
}

AgentLink* AgentLink::openPast(EventIndex event, quint64 stop, bool deferGdb, int build) {
    auto* link = new AgentLink;
    Impl& past = *link->m_impl;
    past.carrier = this;
    past.hello = m_impl->hello;
    past.name = m_impl->name;
    past.mappingWanted = false;
    past.address.incarnation = ++m_impl->pastCount;
    past.pastConfig = messages::PastConfig{.event = event.value(), .stop = stop, .defersGdb = deferGdb, .build = build};
    m_impl->past = link;
    return link;
}

void AgentLink::markStop(quint64 stop, quint64 worker) {
    requestRewind(commands::MarkStop{.number = stop, .worker = worker});
}

void AgentLink::requestRewind(const Command& command) {
    m_impl->send(Channel::Rewind, command.encode());
}

void AgentLink::sendData(DataHeader header, std::string_view bytes) {
    m_impl->send(Channel::Data, encodeData(header, bytes));
}

void AgentLink::configure(const RankConfig& config) {
    m_impl->clockShift = config.record ? 0 : hello().clockOffsetNs; // a recording stores the offset instead
    if (m_impl->pastConfig) {
        m_impl->send(Channel::Config, wire::encode(*m_impl->pastConfig));
        return;
    }
    m_impl->packsStaging = config.deferGdb || (config.record && hello().size > kMostRanksWithWholeBuffers);
    m_impl->resumable = config.record;
    m_impl->address.incarnation = config.incarnation.value();
    m_impl->sendInParts(Channel::Order, bytesView(config.order));
    m_impl->sendInParts(Channel::Values, bytesView(config.values));
    const messages::Config message{.gate = config.gate,
                                   .threshold = config.threshold.value(),
                                   .incarnation = config.incarnation.value(),
                                   .libraryDirectory = toNative(config.libraryDirectory),
                                   .gdb = toNative(config.gdbProgram),
                                   .outageSeconds = hello().remote ? linkTimeout().count() : 0,
                                   .mapDirectory = toNative(config.mapDirectory),
                                   .keepBytes = config.keepBytes,
                                   .randomizesAddresses = config.randomizeAddresses,
                                   .alsoNoted = config.alsoNoted,
                                   .files = config.files.toStdString(),
                                   .isRemote = hello().host != QSysInfo::machineHostName(),
                                   .sendsLog = diagnostics::logIsOn,
                                   .jitter = config.jitter,
                                   .defersGdb = config.deferGdb,
                                   .findsRaces = config.findRaces,
                                   .records = config.record,
                                   .data = config.data.message()};
    m_impl->send(Channel::Config, wire::encode(message));
}

void AgentLink::setName(const QString& name) {
    m_impl->name = name;
}

void AgentLink::openGate() {
    m_impl->command(commands::OpenGate());
}
void AgentLink::setThreshold(EventIndex event) {
    m_impl->command(commands::SetThreshold{event.value()});
}
void AgentLink::release() {
    m_impl->command(commands::Release());
}
void AgentLink::giveWholeOrder(const QByteArray& log) {
    m_impl->sendInParts(Channel::Order, bytesView(log));
    m_impl->command(commands::PublishOrder());
}
void AgentLink::leaveOrder() {
    m_impl->command(commands::LeaveOrder());
}
void AgentLink::stopRank() {
    m_impl->command(commands::Stop());
}
void AgentLink::checkStuckGdb(bool isFirst) {
    m_impl->command(commands::CheckStuckGdb{isFirst});
}
void AgentLink::restartGdb(bool resumeRank) {
    m_impl->transport->reopen();
    m_impl->command(commands::RestartGdb{resumeRank});
}
void AgentLink::kill() {
    m_impl->command(commands::Kill());
}
void AgentLink::finish() {
    m_impl->command(commands::Finish());
}
void AgentLink::retire() {
    m_impl->command(commands::Retire());
}
void AgentLink::poll() {
    m_impl->command(commands::Poll());
}

void AgentLink::pull(std::function<void(bool)> handler) {
    if (m_impl->closed || m_impl->standIn) {
        QMetaObject::invokeMethod(
            this, [handler = std::move(handler)] { handler(false); }, Qt::QueuedConnection);
        return;
    }
    m_impl->pulls.push_back(std::move(handler));
    if (m_impl->pulls.size() == 1) {
        m_impl->beginPull();
    }
}

bool AgentLink::isPulling() const {
    return !m_impl->pulls.empty();
}

void AgentLink::pullWithStaging(std::function<void(bool)> handler) {
    ++m_impl->pullsWithStaging;
    pull([this, handler = std::move(handler)](bool ok) {
        --m_impl->pullsWithStaging;
        handler(ok);
    });
}

void AgentLink::limitTrace(std::uint64_t next, std::uint64_t later) {
    m_impl->range.limit(next, later);
    m_impl->command(commands::ExpectExcerpts{later});
}

bool AgentLink::isTraceLimited() const {
    return m_impl->range.isLimited();
}

std::uint32_t AgentLink::traceSerial() const {
    return m_impl->range.serial();
}

void AgentLink::keepFullTrace(std::uint64_t most) {
    if (m_impl->full == nullptr) {
        m_impl->full = std::make_unique<FullTrace>(m_impl->image, most);
    }
}

bool AgentLink::keepsFullTrace() const {
    return m_impl->full != nullptr;
}

const trace::RankImage& AgentLink::fullTrace() const {
    const std::uint64_t events = m_impl->full != nullptr ? m_impl->full->events() : 0;
    return events != 0 && events >= trace::eventCountOf(m_impl->image) ? m_impl->full->image() : m_impl->image;
}

// One request at a time: each asks for what lies beyond the image as the one before has left it.
messages::Pull AgentLink::Impl::trace(const trace::RankImage& copy, TraceRange& itsRange) {
    messages::Pull pull{.id = pullId,
                        .dictionary = copy.dictionary.size(),
                        .comms = copy.comms.size(),
                        .stops = copy.stops.size(),
                        .blocks = copy.blocksFrom + copy.blocks.size(),
                        .values = std::uint64_t(values.size()),
                        .formerProcesses = status.formerProcesses,
                        .wantsStaging = pullsWithStaging > 0};
    itsRange.ask(pull);
    return pull;
}

void AgentLink::Impl::beginPull() {
    if (full != nullptr && range.isLimited()) {
        full->beginPull(status.event.value());
    }
    askForTrace();
}

void AgentLink::Impl::askForTrace() {
    ++pullId;
    const bool isForFull = full != nullptr && full->isAsked();
    send(Channel::Pull, wire::encode(isForFull ? trace(full->image(), full->range()) : trace(image, range)));
}

void AgentLink::Impl::handleTrace(std::string_view body) {
    if (pulls.empty()) {
        return;
    }
    const bool isForFull = full != nullptr && full->isAsked();
    bool complete = false;
    if (!(isForFull ? takeTrace(body, full->image(), full->range(), complete) : takeTrace(body, image, range, complete))) {
        fail(QStringLiteral("The agent of rank %1 sent a recording that does not fit.").arg(name));
        return;
    }
    if (isForFull) {
        full->notePiece(complete);
    }
    if (complete && full != nullptr) {
        // The limit of the excerpt may have changed during a request for the other copy.
        complete = !full->continuesPull(range.isLimited() ? trace::eventCountOf(image) : 0) && !range.needsRequest();
    }
    if (!complete) {
        askForTrace();
        return;
    }
    const auto handler = std::move(pulls.front());
    pulls.pop_front();
    if (!pulls.empty()) {
        beginPull();
    }
    handler(true);
}

void AgentLink::Impl::attach(int descriptor, std::shared_ptr<TlsChannel> channel, FrameReader received) {
    tls = std::move(channel);
    reader = std::move(received);
    socket = std::make_unique<AgentSocket>(descriptor,
                                           AgentSocket::Receiver{std::bind_front(&AgentLink::Impl::receive, this),
                                                                 std::bind_front(&AgentLink::Impl::disconnected, this)});
}

void AgentLink::Impl::leaveRelay() {
    if (relayed) {
        log = std::move(relayed->log());
        relayed->detach();
        relayed.reset();
    }
}

void AgentLink::Impl::fail(const QString& why) {
    if (resumable) {
        emit link->fault(QString::fromLatin1(kUnrecordedCode), QStringLiteral("its connection has failed"), why);
    }
    end(why);
}

void AgentLink::Impl::disconnected(int error) {
    const bool mayReturn = relayed ? !relayed->hasLeft() : log && (error != 0 || socket->wasReset());
    if (resumable && mayReturn) {
        leaveRelay();
        away = true;
        emit link->fault(QString::fromLatin1(kLinkLostCode), {}, {});
        return;
    }
    end((hello.remote && error != 0 ? QStringLiteral("The host %2 of rank %1 no longer answers.")
                                    : QStringLiteral("The agent of rank %1 on %2 has ended."))
            .arg(name)
            .arg(hello.host));
}

void AgentLink::Impl::receive(std::string_view bytes) {
    const QPointer<AgentLink> guard(link);
    tls ? reader.append(tls->decrypt(bytes)) : reader.append(bytes);
    if (tls && !tls->error().empty()) {
        fail(QStringLiteral("The link to rank %1 on %2 failed (%3).").arg(name, hello.host, QString::fromStdString(tls->error())));
        return;
    }
    Frame frame;
    while (!closed && reader.next(frame)) {
        if (repeatedBytes > 0) {
            repeatedBytes -= std::min<std::uint64_t>(repeatedBytes, sizeof(FrameHeader) + frame.body.size());
            continue;
        }
        if (const std::string answer = log ? log->take(frame) : std::string(); !answer.empty()) {
            send(kRelayChannel, answer);
        }
        handle(frame);
        if (guard.isNull()) {
            return; // a receiver of a signal has deleted the link
        }
    }
    if (!closed && !reader.error().empty()) {
        fail(QStringLiteral("The agent of rank %1 sent something that cannot be read: %2.")
                .arg(name)
                .arg(QString::fromStdString(reader.error())));
    }
}

void AgentLink::Impl::handle(const Frame& frame) {
    switch (frame.channel()) {
    case Channel::Mi:
        emit transport->received(QByteArray(frame.body.data(), static_cast<qsizetype>(frame.body.size())));
        break;
    case Channel::Output:
        if (!frame.body.empty()) {
            emit link->output(
                frame.body[0] == 2 ? 2 : 1,
                QByteArray(frame.body.data() + 1, static_cast<qsizetype>(frame.body.size()) - 1));
        }
        break;
    case Channel::State:
        if (const auto state = wire::decode<messages::State>(frame.body)) {
            handleState(*state);
        }
        break;
    case Channel::Values:
        values.append(frame.body.data(), static_cast<qsizetype>(frame.body.size()));
        break;
    case Channel::Modules:
        if (const auto told = wire::decode<messages::Modules>(frame.body)) {
            handleModules(*told);
        }
        break;
    case Channel::Rewind:
        if (const auto state = wire::decode<messages::LogState>(frame.body)) {
            rewind.update(*state);
            emit link->rewindStateChanged();
        }
        break;
    case Channel::Past:
        handlePast(frame.body);
        break;
    case Channel::Data:
        handleData(frame.body);
        break;
    case Channel::Log:
        diagnostics::relayLogLine(diagnostics::joinText("agent ", name.toStdString(), "@", hello.host.toStdString()), frame.body);
        break;
    case Channel::Fault:
        if (const auto fault = wire::decode<FaultText>(frame.body)) {
            emit link->fault(fromNative(fault->code), fromNative(fault->text), fromNative(fault->remedy));
        }
        break;
    case Channel::Trace:
        handleTrace(frame.body);
        break;
    default:
        break;
    }
}

void AgentLink::Impl::handlePast(std::string_view bytes) {
    FrameReader inner;
    inner.append(bytes);
    if (Frame frame; inner.next(frame) && past && frame.header.incarnation == pastCount) {
        past->m_impl->handle(frame);
    }
}

void AgentLink::Impl::handleData(std::string_view body) {
    DataHeader header{};
    if (!takeDataHeader(body, header)) {
        return;
    }
    if (header.kind == DataHeader::Kind::Checkpoints) {
        rewind.checkpoints = decodeEntries<trace::CheckpointInfo>(body);
        emit link->rewindStateChanged();
    } else {
        emit link->dataReceived(header, QByteArray(body.data(), static_cast<qsizetype>(body.size())));
    }
}

void AgentLink::Impl::handleState(const messages::State& state) {
    const RankStatus before = status;
    status = statusFrom(state);
    if (status.formerProcesses != before.formerProcesses) {
        values.clear();
    }
    const QPointer<AgentLink> guard(link);
    if (before.gdbPid != 0 && status.gdbPid == 0) {
        transport->end(QStringLiteral("The gdb of rank %1 has ended.").arg(name));
        if (guard.isNull()) {
            return;
        }
    }
    const RankStatus now = status; // a receiver may cause a newer one
    emit link->statusChanged(before, now);
}

void AgentLink::Impl::handleProgress(const messages::Progress& progress) {
    const RankStatus before = status;
    setProgress(status, progress);
    const RankStatus now = status; // a receiver may cause a newer one
    emit link->statusChanged(before, now);
}

void AgentLink::Impl::handleModules(const messages::Modules& told) {
    modules = told.modules;
    if (ownMapping == nullptr && mappingWanted && !hello.remote) {
        // A path of another host, or of another container, leads to another file or to none.
        auto own = std::make_unique<Mapping>();
        if (own->attach(told.mapPath, told.device, told.inode)) {
            ownMapping = std::move(own);
        }
    }
    emit link->modulesTold();
}

const std::string& AgentLink::modules() const {
    return m_impl->modules;
}

void AgentLink::readOrphan(std::function<void(Orphan)> then) {
    m_impl->readOrphan(0, std::move(then));
}

void AgentLink::Impl::readOrphan(int waitedMs, std::function<void(Orphan)> then) {
    const bool dead = status.ended || status.pid <= 0 || hello.remote || process::hasEnded(static_cast<pid_t>(status.pid));
    if (!dead && mappingWanted && waitedMs < kDyingMs) {
        QTimer::singleShot(kDyingStepMs, link,
                           [this, waitedMs, then = std::move(then)] { readOrphan(waitedMs + kDyingStepMs, then); });
        return;
    }
    then(!dead ? Orphan::Lives : readMapping() ? Orphan::Read : Orphan::Unreadable);
}

bool AgentLink::Impl::readMapping() {
    if (ownMapping == nullptr) {
        return false;
    }
    const auto readInto = [this](trace::RankImage& copy, TraceRange& itsRange) {
        bool complete = false;
        while (!complete && takeTrace(ownMapping->copyForWindow(trace(copy, itsRange)), copy, itsRange, complete)) {
        }
        return complete;
    };
    // Only an agent makes excerpts. The link keeps its own if the rank has made no further event.
    bool isUpToDate = false;
    if (range.isLimited()) {
        full = std::make_unique<FullTrace>(image, 0);
        full->notePiece(readInto(full->image(), full->range()));
        isUpToDate = full->events() != 0 && full->events() == trace::eventCountOf(image);
        if (!isUpToDate) {
            range.limit(0, 0);
        }
    }
    if (!isUpToDate && !readInto(image, range)) {
        return false;
    }
    for (std::string part; !(part = ownMapping->noted(std::uint64_t(values.size()))).empty();) {
        values.append(part.data(), qsizetype(part.size()));
    }
    return true;
}

void AgentLink::forgetMapping() {
    m_impl->mappingWanted = false;
    m_impl->ownMapping.reset();
}

bool AgentLink::Impl::takeTrace(std::string_view body, trace::RankImage& copy, TraceRange& itsRange, bool& complete) {
    TraceHeader header{};
    if (body.size() < sizeof header) {
        return false;
    }
    std::memcpy(&header, body.data(), sizeof header);
    body.remove_prefix(sizeof header);
    if (header.id != pullId || header.headerBytes < sizeof(trace::MappingHeader)) {
        return false;
    }
    const auto take = [&body](std::uint64_t bytes, std::string_view& part) {
        if (bytes > body.size()) {
            return false;
        }
        part = body.substr(0, bytes);
        body.remove_prefix(bytes);
        return true;
    };
    std::string_view mapped;
    std::string_view staging;
    std::string_view dictionary;
    std::string_view comms;
    std::string_view stops;
    std::string_view blocks;
    std::string_view start;
    if (!take(header.headerBytes, mapped) || !take(header.stagingBytes, staging) ||
        !take(header.dictionaryBytes, dictionary) || !take(header.commsBytes, comms) ||
        !take(header.stopsBytes, stops) || !take(header.blocksBytes, blocks) || !take(header.startBytes, start) ||
        !body.empty() || staging.size() > trace::kStagingBytes) {
        return false;
    }
    if (itsRange.takeAnswer(header)) {
        copy.blocks = std::vector<std::byte>();
        copy.blocksFrom = 0;
        copy.start.clear();
    }
    if (header.dictionaryFrom != copy.dictionary.size() || header.commsFrom != copy.comms.size() ||
        header.stopsFrom != copy.stops.size() ||
        (start.empty() && header.blocksFrom != copy.blocksFrom + copy.blocks.size())) {
        return false;
    }
    const auto assign = [](std::vector<std::byte>& to, std::string_view part) {
        const auto* bytes = reinterpret_cast<const std::byte*>(part.data());
        to.assign(bytes, bytes + part.size());
    };
    const auto append = [](std::vector<std::byte>& to, std::string_view part) {
        const auto* bytes = reinterpret_cast<const std::byte*>(part.data());
        to.insert(to.end(), bytes, bytes + part.size());
    };
    assign(copy.header, mapped);
    packsStaging ? assign(copy.staging, staging)
                 : unpackStaging(staging, *reinterpret_cast<const trace::MappingHeader*>(copy.header.data()), copy.staging);
    append(copy.dictionary, dictionary);
    append(copy.comms, comms);
    append(copy.stops, stops);
    trace::shiftClock(copy, clockShift, header.stopsFrom);
    if (!start.empty()) { // the rank was faster than we: what came between is gone
        copy.blocks.clear();
        copy.blocksFrom = header.blocksFrom;
        assign(copy.start, start);
    }
    append(copy.blocks, blocks);
    std::uint64_t blockLength = 0;
    std::memcpy(&blockLength, mapped.data() + offsetof(trace::MappingHeader, blockLength),
                sizeof blockLength);
    complete = !itsRange.needsRequest() &&
               (header.isExcerpt != 0 || blocks.empty() || copy.blocksFrom + copy.blocks.size() >= blockLength);
    return true;
}

void AgentLink::Impl::end(const QString& why) {
    if (closed) {
        return;
    }
    closed = true;
    rewind.checkpoints.clear();
    relayed.reset();
    log.reset();
    away = false;
    if (socket != nullptr) {
        socket->close();
    }
    const QPointer<AgentLink> guard(link);
    const auto waiting = std::move(pulls);
    pulls.clear();
    for (const auto& handler : waiting) {
        handler(false);
        if (guard.isNull()) {
            return;
        }
    }
    transport->end(why);
    if (!guard.isNull()) {
        emit link->closed(why);
    }
}

} // namespace stopline::agent
