#include "tracelib/preload/logs/data/message_labeller_calls.h"

namespace stopline::preload {

using trace::CountingObstacle;
using trace::MessageChannel;
using trace::MessageLabel;

constinit MessageLabeller messageLabeller{};

namespace {

/// Both ends of a block must agree on this, and the type signatures give them the same size.
bool isRegeneratedBlock(Action action, std::int64_t bytes, int peers) {
    constexpr std::int64_t kMostKeptResultBytes = 4096;
    constexpr std::int64_t kMostKeptBlockBytes = 128; // its labels would take more
    const bool hasOneSource = action == Action::Bcast || action == Action::Scatter;
    return bytes > kMostKeptBlockBytes && bytes * (hasOneSource ? 1 : peers) > kMostKeptResultBytes;
}

bool isInPlaceAt(const LoggedCall& call, const BufferRoles& roles) {
    return isInPlace(call.get<const void*>(roles.buffer));
}

} // namespace

bool MessageLabeller::isMatchedProbe(const LoggedCall& call) {
    const auto isHandle = [](const Output& output) { return output.kind == Output::Kind::Handle; };
    return call.spec->action == Action::None && call.has(Role::Source) && call.has(Role::Status) &&
           std::ranges::any_of(call.spec->outputs, isHandle);
}

void MessageLabeller::giveUp(CountingObstacle obstacle) {
    m_control->obstacle.store(obstacle);
    dataLog.logger.end(trace::DataLimit::Function);
}

std::optional<std::uint32_t> MessageLabeller::worldRankOf(const Communicator& comm, int peer) {
    if (peer < 0 || peer >= comm.peers) {
        return std::nullopt;
    }
    if (comm.handle == mpi.predefined.world) {
        return std::uint32_t(peer);
    }
    KnownPeer& known = m_peers[(comm.id + std::uint64_t(peer)) % std::size(m_peers)];
    if (known.communicator != comm.id || known.peer != peer) {
        MPI_Group group{};
        MPI_Group world{};
        (comm.isInter ? mpi.real.Comm_remote_group : mpi.real.Comm_group)(comm.handle, &group);
        mpi.real.Comm_group(mpi.predefined.world, &world);
        known = {.communicator = comm.id, .peer = peer, .worldRank = -1};
        mpi.real.Group_translate_ranks(group, 1, &peer, world, &known.worldRank);
        mpi.real.Group_free(&group);
        mpi.real.Group_free(&world);
    }
    return known.worldRank >= 0 ? std::optional(std::uint32_t(known.worldRank)) : std::nullopt;
}

[[gnu::flatten]] bool MessageLabeller::addSend(const Communicator& comm, int peer, std::int32_t tag,
                                               const Block& block) {
    const std::optional<std::uint32_t> receiver = worldRankOf(comm, peer);
    if (!receiver) {
        return false;
    }
    const MessageLabel label{.channel = {.communicator = comm.id, .source = comm.rank, .tag = tag},
                             .kind = MessageLabel::Kind::Sent,
                             .partner = *receiver,
                             .bytes = std::uint64_t(block.count * block.layout->size)};
    m_sends.append(&label, sizeof label);
    block.layout->describe(m_sends, EffectKind::Sent, block.argument, block.offset, block.count);
    return true;
}

/// A rank also sends its own block to itself, unless the call leaves the receive buffer alone.
bool MessageLabeller::labelCollectiveSends(const LoggedCall& call, const Communicator& comm, bool isChecked) {
    const Action action = call.spec->action;
    const int root = call.get<int>(Role::Root);
    const bool fromRoot = action == Action::Bcast || action == Action::Scatter;
    if (comm.isInter || (fromRoot && root != comm.rank)) {
        return true;
    }
    const bool isPerPeer = action == Action::Scatter || action == Action::Alltoall;
    const bool inPlace = !fromRoot && isInPlaceAt(call, kSendRoles);
    const bool skipsItself = action == Action::Bcast || (fromRoot && isInPlaceAt(call, kRecvRoles));
    const int first = action == Action::Gather ? root : 0;
    const int last = action == Action::Gather ? root : comm.peers - 1;
    for (int peer = first; peer <= last; ++peer) {
        if (peer == comm.rank && skipsItself) {
            continue;
        }
        const int ownIndex = inPlace ? comm.rank : 0;
        const Block block =
            blockOf(call, inPlace ? kRecvRoles : kSendRoles, isPerPeer ? peer : ownIndex, isChecked);
        if (block.layout == nullptr) {
            return false;
        }
        if (isRegeneratedBlock(action, block.count * block.layout->size, comm.peers) &&
            !addSend(comm, peer, MessageChannel::kCollectiveTag, block)) {
            return false;
        }
    }
    return true;
}

void MessageLabeller::expect(const MessageChannel& channel, std::uint64_t bytes, std::uint32_t request) {
    if (!m_expected.reserve(m_expectedCount + 1)) {
        dataLog.logger.end(trace::DataLimit::Memory);
        return;
    }
    m_expected[m_expectedCount++] = {.channel = channel, .partner = request, .bytes = bytes};
}

void MessageLabeller::expectCollective(const LoggedCall& call, const Communicator& comm) {
    const Action action = call.spec->action;
    const int root = call.get<int>(Role::Root);
    const bool fromRoot = action == Action::Bcast || action == Action::Scatter;
    const bool isRoot = root == comm.rank;
    if (comm.isInter || isInPlaceAt(call, kRecvRoles) || (action == Action::Bcast && isRoot) ||
        (action == Action::Gather && !isRoot)) {
        return;
    }
    for (int index = 0; index < (fromRoot ? 1 : comm.peers); ++index) {
        const Block block = blockOf(call, kRecvRoles, index, true);
        const std::int64_t bytes = block.layout != nullptr ? block.count * block.layout->size : 0;
        if (bytes > 0) {
            const int source = fromRoot ? root : index;
            expect({.communicator = comm.id,
                    .source = isRegeneratedBlock(action, bytes, comm.peers) ? source : -1,
                    .tag = MessageChannel::kCollectiveTag},
                   std::uint64_t(bytes), 0);
        }
    }
}

void MessageLabeller::noteRequest(const LoggedCall& call, std::uint32_t number) {
    if (!m_requests.reserve(number + 1)) {
        return dataLog.logger.end(trace::DataLimit::Memory);
    }
    Request& request = m_requests[number] = {};
    const bool sends = sendsMessage(call);
    if (!sends && !receivesMessage(call)) {
        return;
    }
    const std::optional<Communicator> comm = communicatorOf(call, true);
    const auto receiver = comm && sends ? worldRankOf(*comm, call.get<int>(Role::Dest)) : std::nullopt;
    if (!comm || (sends && !receiver)) {
        return giveUp(CountingObstacle::ForeignPeer);
    }
    if (receiver) {
        request = {
            .kind = Request::Kind::Send,
            .receiver = *receiver,
            .channel = {.communicator = comm->id, .source = comm->rank, .tag = call.get<int>(Role::SendTag)}};
        return;
    }
    const int source = call.get<int>(Role::Source);
    const int tag = call.get<int>(Role::RecvTag);
    request.kind = Request::Kind::Receive;
    request.channel = {.communicator = comm->id,
                       .source = source == MPI_ANY_SOURCE ? MessageChannel::kAny : source,
                       .tag = tag == MPI_ANY_TAG ? MessageChannel::kAny : tag};
    if (call.spec->timing != Timing::Persistent) {
        addReceive({.channel = request.channel, .kind = MessageLabel::Kind::Posted, .partner = number});
    }
}

void MessageLabeller::noteStart(std::uint32_t number, const Effect& effect) {
    const Request& request = m_requests[number];
    if (request.kind == Request::Kind::Receive) {
        addReceive({.channel = request.channel, .kind = MessageLabel::Kind::Posted, .partner = number});
    } else if (request.kind == Request::Kind::Send) {
        const MessageLabel label{.channel = request.channel,
                                 .kind = MessageLabel::Kind::Sent,
                                 .partner = request.receiver,
                                 .bytes = effect.value};
        m_sends.append(&label, sizeof label);
        m_sends.append(&effect, trace::effectBytes(effect));
    }
}

void MessageLabeller::noteCompletion(std::uint32_t number, const MPI_Status& status, std::uint64_t bytes) {
    if (number >= m_requests.capacity() || m_requests[number].kind != Request::Kind::Receive) {
        return;
    }
    if (bytes == 0) {
        return addReceive({.kind = MessageLabel::Kind::Empty, .partner = number});
    }
    expect({.communicator = m_requests[number].channel.communicator,
            .source = status.MPI_SOURCE,
            .tag = status.MPI_TAG},
           bytes, number);
}

/// The message counts here, where it is matched. The call that takes it has no label, and keeps its contents.
void MessageLabeller::noteProbe(const LoggedCall& call, const MPI_Status& status) {
    if (status.MPI_SOURCE == MPI_PROC_NULL || statusBytes(status) == 0) {
        return;
    }
    if (const std::optional<Communicator> comm = communicatorOf(call, true)) {
        addReceive({.channel = {.communicator = comm->id, .source = status.MPI_SOURCE, .tag = status.MPI_TAG},
                    .kind = MessageLabel::Kind::Kept});
    } else {
        giveUp(CountingObstacle::ForeignPeer);
    }
}

[[gnu::flatten]] bool MessageLabeller::omits(const LoggedCall& call, std::uint64_t bytes) {
    const std::size_t first = m_nextExpected;
    std::uint64_t covered = 0;
    bool keeps = call.events == Events::None; // a call without events need not have a record
    for (; m_nextExpected < m_expectedCount && covered < bytes; ++m_nextExpected) {
        const MessageLabel& label = m_expected[m_nextExpected];
        covered += label.bytes;
        keeps = keeps || label.channel.source < 0 || m_control->mustKeep(label.channel);
    }
    keeps = keeps || covered != bytes;
    for (std::size_t i = first; i < m_nextExpected; ++i) {
        if (m_expected[i].channel.source >= 0) {
            m_expected[i].kind = keeps ? MessageLabel::Kind::Kept : MessageLabel::Kind::Absent;
            addReceive(m_expected[i]);
        }
    }
    return !keeps;
}

[[gnu::flatten]] void MessageLabeller::log(std::uint64_t key, std::uint32_t kind, EffectList& labels) {
    if (labels.failed()) {
        dataLog.logger.end(trace::DataLimit::Memory);
    } else {
        trace::InputRecord record{};
        record.header.arguments = kind;
        record.key = key;
        dataLog.logger.input(record, labels.bytes());
    }
    labels.clear();
}

} // namespace stopline::preload
