#include "replay/seeker/mechanisms/search/replayed_call.h"

#include "tracelib/format/logs/neighbor_log.h"
#include "tracelib/format/logs/window_log.h"

#include <algorithm>

namespace stopline::seek {

using trace::Effect;
using trace::EffectKind;
using trace::Movement;

namespace {

ReplayedCall::Piece pieceOf(const Effect& effect, Address base) {
    const auto runs = trace::runsOf(effect);
    const trace::Payload& payload = trace::payloadOf(effect);
    return {{base + static_cast<Address>(effect.offset),
             effect.value,
             payload.extent,
             {runs.begin(), runs.end()}},
            effect.base,
            payload.position,
            payload.hash,
            trace::signatureOf(effect)};
}

bool isCollective(Movement movement) {
    return movement >= Movement::Broadcast && movement <= Movement::NeighborAlltoall;
}

SearchError unknownBuffer(const trace::CallFacts& facts) {
    return SearchError(std::string("has no record of that buffer of ") + facts.name +
                       "; if the call has not completed, let it complete first");
}

} // namespace

ReplayedCall::ReplayedCall(Replays& replays, const CallLog& log, std::uint64_t call)
    : m_log(log), m_call(call), m_probe(replays.reach(entry())), m_endEvent(m_probe->event()) {
    if (m_probe->replay().probe.trap != trace::ProbeTrap::BeforeCall) {
        m_probe->fail();
    }
    if (const trace::CallRecord* record = log.record(call)) {
        m_endEvent = record->event;
        readEffects(trace::effectsOf(*record));
    } else {
        const std::string repeated = m_probe->memory().read(facts().repeated, facts().repeatedBytes);
        readEffects(std::as_bytes(std::span(repeated)));
    }
    addUnloggedData();
}

ReplayedCall ReplayedCall::atEvent(Replays& replays, const CallLog& log, std::uint64_t event) {
    ReplayedCall call(replays, log, log.callOfEvent(event));
    if (call.probe().event() + 2 < event) { // an open poll ends first
        throw SearchError("has not reached event " + std::to_string(event) + " in this run");
    }
    return call;
}

void ReplayedCall::readEffects(std::span<const std::byte> effects) {
    std::map<std::uint64_t, Address> named; // the bases that this call remembers
    trace::forEachEffect(effects, [&](const Effect& effect) {
        const Address base = effect.base < trace::kArgumentBases
                                 ? facts().words[effect.base]
                                 : m_probe->memory().word(facts().bases + effect.base * sizeof(Address));
        if (effect.kind == EffectKind::Remember) {
            named[effect.value] = base;
        }
        if (effect.kind == EffectKind::Arrived) {
            m_arrived.push_back(
                pieceOf(effect, named.try_emplace(std::uint64_t{effect.base}, base).first->second));
        } else if (trace::hasPayload(effect.kind) && effect.base < trace::kRegionBases &&
                   (effect.kind != EffectKind::Packed || effect.value != 0)) {
            (effect.kind == EffectKind::Sent || effect.kind == EffectKind::Packed ? m_sent : m_filled)
                .push_back(pieceOf(effect, base));
        } else if (effect.kind == EffectKind::Neighbors) {
            const std::span ranks(reinterpret_cast<const int*>(&effect + 1), effect.value / sizeof(int));
            const auto split = ranks.begin() + std::clamp<std::int64_t>(effect.offset, 0, std::ssize(ranks));
            m_sources.assign(ranks.begin(), split);
            m_destinations.assign(split, ranks.end());
            m_cartesian = (effect.base & trace::kCartesianNeighbors) != 0;
            m_onlyPresent = (effect.base & trace::kOnlyPresentNeighbors) != 0;
        } else if (effect.kind == EffectKind::Remember && isCollective(facts().movement) &&
                   effect.base == facts().receive.argument) {
            if (const auto* completion =
                    m_log.completionOf(static_cast<std::uint32_t>(effect.value), m_call)) {
                trace::forEachEffect(trace::effectsOf(*completion), [&](const Effect& later) {
                    if (later.kind == EffectKind::Produced && later.base == effect.value) {
                        m_filled.push_back(pieceOf(later, base));
                    }
                });
            }
        }
    });
}

/// The log lacks data that is sent in place, and all data of a call that has not returned.
void ReplayedCall::addUnloggedData() {
    const trace::CallFacts& call = facts();
    const bool oneBlock = call.movement == Movement::Message || call.movement == Movement::Reduce;
    const trace::CallFacts::Buffer& buffer = call.inPlace ? call.receive : call.send;
    const bool unfinished =
        m_call > m_probe->replay().end.calls && (oneBlock || call.movement == Movement::Gather);
    if (buffer.bytes > 0 && (call.inPlace ? oneBlock : unfinished)) {
        m_sent = {{{call.words[buffer.argument % trace::kArgumentBases], buffer.bytes},
                   buffer.argument,
                   0,
                   0,
                   buffer.signature}};
    } else if (call.inPlace) {
        m_sent = m_filled;
        for (Piece& piece : m_sent) {
            piece.signature = buffer.signature;
            piece.hash = 0;
        }
    }
}

std::optional<Address> ReplayedCall::packingSource(Address address) const {
    if (facts().movement == Movement::Pack && !m_sent.empty()) {
        const std::uint64_t offset = address - facts().words[facts().receive.argument] - facts().position;
        return offset < m_sent[0].layout.bytes ? std::optional(m_sent[0].layout.addressOf(offset))
                                               : std::nullopt;
    }
    const auto offset = facts().movement == Movement::Unpack && !m_filled.empty()
                            ? m_filled[0].layout.offsetOf(address)
                            : std::nullopt;
    return offset ? std::optional(facts().words[0] + facts().position + *offset) : std::nullopt;
}

std::uint64_t ReplayedCall::countFor(const trace::CallFacts::Buffer& buffer, int peer) const {
    return buffer.counts == 0
               ? 1
               : m_probe->memory().word(buffer.counts + static_cast<Address>(peer) * facts().countBytes,
                                        facts().countBytes);
}

bool ReplayedCall::hasPiece(const trace::CallFacts::Buffer& buffer, const std::vector<int>& neighbors,
                            int peer) const {
    const bool isAbsent =
        m_onlyPresent && peer < std::ssize(neighbors) && neighbors[static_cast<std::size_t>(peer)] < 0;
    return !isAbsent && countFor(buffer, peer) != 0;
}

int ReplayedCall::blockFor(const SentElement& element) const {
    switch (facts().movement) {
    case Movement::Gather:
        return facts().inPlace ? element.sender : 0;
    case Movement::Scatter:
    case Movement::Alltoall:
        return element.receiver;
    case Movement::NeighborAlltoall:
        for (int block = 0, edges = 0; block < std::ssize(m_destinations); ++block) {
            if (m_destinations[static_cast<std::size_t>(block)] == element.receiver &&
                edges++ == element.edge) {
                return block;
            }
        }
        return element.edge; // Cartesian
    default:
        return 0;
    }
}

Address ReplayedCall::sentAddress(const SentElement& element) const {
    const trace::CallFacts::Buffer& buffer = facts().inPlace ? facts().receive : facts().send;
    std::size_t piece = facts().movement == Movement::None ? static_cast<std::size_t>(element.edge) : 0;
    std::uint64_t offset = element.offset;
    if (facts().movement == Movement::ReduceScatter) {
        const std::uint64_t unit =
            element.blockBytes / std::max<std::uint64_t>(countFor(facts().receive, element.receiver), 1);
        for (int peer = 0; peer < element.receiver; ++peer) {
            offset += countFor(facts().receive, peer) * unit;
        }
    }
    for (int peer = 0, block = blockFor(element); peer < block; ++peer) {
        if (buffer.counts == 0 && !m_onlyPresent) {
            offset += element.blockBytes;
        } else if (hasPiece(buffer, m_cartesian ? m_sources : m_destinations, peer)) {
            ++piece;
        }
    }
    if (piece >= m_sent.size()) {
        throw unknownBuffer(facts());
    }
    return m_sent[piece].layout.addressOf(offset);
}

std::optional<ReceivedElement> ReplayedCall::receivedElement(std::size_t index, std::uint64_t offset,
                                                             std::uint64_t bytes) const {
    constexpr int kMostPeers = 1 << 24;
    ReceivedElement element{facts().movement, m_endEvent, -1, 0, offset, bytes};
    if ((facts().receive.counts != 0 || m_onlyPresent) && element.movement != Movement::ReduceScatter) {
        for (std::size_t left = index + 1; left > 0 && element.peer < kMostPeers;) {
            left -= hasPiece(facts().receive, m_sources, ++element.peer) ? 1 : 0;
        }
    }
    if (element.movement != Movement::NeighborGather && element.movement != Movement::NeighborAlltoall) {
        return element;
    }
    if (m_sources.empty() || element.peer >= std::ssize(m_sources)) {
        throw SearchError(std::string("has no record of its neighbours in ") + facts().name);
    }
    if (element.peer < 0) {
        element.bytes = bytes / m_sources.size();
        element.peer = static_cast<int>(offset / element.bytes);
        element.offset = offset % element.bytes;
    }
    const auto source = m_sources.begin() + element.peer;
    element.edge =
        m_cartesian ? element.peer ^ 1 : static_cast<int>(std::count(m_sources.begin(), source, *source));
    element.peer = *source;
    return element.peer >= 0 ? std::optional(element) : std::nullopt;
}

std::vector<PayloadPart> ReplayedCall::payload(int message) const {
    std::vector<PayloadPart> parts;
    std::uint64_t room = kMostPayloadBytes;
    const auto partFor = [&parts](bool sent, const trace::TypeSignature& signature,
                                  std::uint64_t size) -> std::string& {
        if (parts.empty() || parts.back().sent != sent || parts.back().signature != signature) {
            parts.push_back({sent, signature});
        }
        parts.back().size += size;
        return parts.back().bytes;
    };
    const bool collective = isCollective(facts().movement);
    for (std::size_t i = 0; i < m_sent.size(); ++i) {
        if (collective ? facts().inPlace && facts().movement == Movement::Gather
                       : i != static_cast<std::size_t>(message)) {
            continue;
        }
        std::string& bytes = partFor(true, m_sent[i].signature, m_sent[i].layout.bytes);
        const std::size_t first = bytes.size();
        m_sent[i].layout.forEachBlock([&](Address block, std::uint64_t size) {
            bytes += m_probe->memory().read(block, std::min(size, room));
            room -= std::min(size, room);
            return room > 0;
        });
        if (room > 0 && m_sent[i].hash != 0 &&
            trace::contentHash(bytes.data() + first, bytes.size() - first) != m_sent[i].hash) {
            parts.back().differs = true;
        }
    }
    const trace::TypeSignature& signature = facts().receive.signature.length != 0 || m_sent.empty()
                                                ? facts().receive.signature
                                                : m_sent[0].signature;
    for (const Piece& piece : collective ? m_filled : std::vector<Piece>()) {
        const std::uint64_t size = std::min(piece.layout.bytes, room);
        partFor(false, signature, piece.layout.bytes) += m_log.contents(piece.position, size);
        room -= size;
    }
    if (parts.empty() && m_call > m_probe->replay().end.calls) {
        throw unknownBuffer(facts());
    }
    return parts;
}

} // namespace stopline::seek
