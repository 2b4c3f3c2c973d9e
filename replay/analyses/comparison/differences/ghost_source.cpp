#include "replay/analyses/comparison/differences/ghost_source.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/experiment_protocol.h"

namespace stopline::parting {

using namespace Qt::StringLiterals;
using replay::OriginLink;

GhostSource::GhostSource(const RunPair& runs, const replay::OriginChain& chain, std::string good)
    : m_runs(runs), m_chain(chain), m_good(std::move(good)), m_send(chain.links.size() - 1) {
    while (m_send > 0 && send().kind != seek::Link::Kind::Sent) {
        --m_send;
    }
    STOPLINE_ASSERT(send().kind == seek::Link::Kind::Sent, "the value has been sent");
}

const OriginLink& GhostSource::reader() const {
    qsizetype i = m_send;
    while (i > 0 && m_chain.links[i].kind <= seek::Link::Kind::Copied) {
        --i;
    }
    return m_chain.links[i];
}

std::optional<OriginLink> GhostSource::laterStore() const {
    // The link next to the send can be that of a buffer, which the next exchange fills again.
    for (qsizetype i = m_chain.links.size() - 1;
         i > m_send && (i > m_send + 1 || i == m_chain.links.size() - 1); --i) {
        const OriginLink& link = m_chain.links[i];
        if (link.cell.address == 0 ||
            (link.kind != seek::Link::Kind::Assigned && link.kind != seek::Link::Kind::Copied)) {
            continue;
        }
        const experiment::NextStoreRequest request{
            .change = {.moment = link.moment, .cell = link.cell, .value = m_good}};
        const std::optional<seek::Link> store =
            m_runs.ask(Run::Bad, link.rank, request).resultOf<experiment::NextStoreRequest>();
        if (store && store->spot.event >= send().event.value()) {
            return OriginLink::from(link.rank, *store, {{}, m_chain.kind, {}});
        }
    }
    return std::nullopt;
}

std::optional<std::int64_t> GhostSource::distanceToGoodValue() const {
    if (m_good.empty() || m_chain.kind != u"real") {
        return std::nullopt;
    }
    const experiment::MemoryRequest request{.witness = {.sent = {.event = send().event.value()}}};
    const auto memory = m_runs.ask(Run::Bad, send().rank, request).resultOf<experiment::MemoryRequest>();
    const seek::Address source = m_chain.links[std::min(m_send + 2, m_chain.links.size() - 1)].cell.address;
    std::optional<std::int64_t> nearest;
    bool isElsewhere = false;
    const std::size_t size = m_good.size();
    for (const seek::Cell& block : memory) {
        const bool hasSource = source - block.address < block.bytes.size();
        for (std::size_t at = -block.address % size; at + size <= block.bytes.size(); at += size) {
            if (experiment::areClose(m_good, block.bytes.substr(at, size))) {
                const std::int64_t distance = std::int64_t(block.address + at - source) / std::int64_t(size);
                isElsewhere = isElsewhere || !hasSource;
                nearest =
                    hasSource && (!nearest || std::abs(distance) < std::abs(*nearest)) ? distance : nearest;
            }
        }
    }
    return !nearest && isElsewhere ? 0 : nearest;
}

QVector<OriginLink> GhostSource::originsOfIndices(const OriginLink& copy) const {
    constexpr int kMostCopies = 4;
    const auto originOf = [&](const seek::Mark& moment, const seek::Cell& cell) {
        return m_runs
            .ask(Run::Bad, copy.rank, seek::OriginRequest{seek::OriginRequest::Kind::Operand, moment, cell})
            .resultOf<seek::OriginRequest>();
    };
    QVector<OriginLink> found;
    if (copy.kind != seek::Link::Kind::Copied || copy.cell.address == 0) {
        return found;
    }
    const seek::Mark sending = m_runs.get(Run::Bad, seek::PlaceRequest{.call = send().event.value()}).moment;
    for (seek::Operand index : originOf(sending, copy.cell).computation.operands) {
        const QString name = QString::fromStdString(index.name);
        const bool isIndex =
            index.role == seek::Operand::Role::Index && index.cell.bytes.size() <= sizeof(int);
        for (int copies = 0; isIndex && copies < kMostCopies; ++copies) {
            const seek::Provenance answer = originOf(index.moment, index.cell);
            const auto source = std::ranges::find(answer.computation.operands, true, &seek::Operand::copied);
            if (source == answer.computation.operands.end()) {
                found << OriginLink::from(copy.rank, answer.links.back(), {{}, u"signed"_s, {}});
                found.last().what += u", for the index %1"_s.arg(name).trimmed();
                break;
            }
            index = *source;
        }
    }
    return found;
}

} // namespace stopline::parting
