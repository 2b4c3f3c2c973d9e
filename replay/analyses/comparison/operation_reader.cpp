#include "replay/analyses/comparison/operation_reader.h"

#include "replay/analyses/comparison/options.h"
#include "tracelib/format/functions/function_forms.h"

#include <algorithm>
#include <cctype>

namespace stopline::compare {

using trace::CallClass;
using trace::FunctionId;
using trace::Movement;

namespace {

/// What all forms of a function share.
struct FunctionFamily {
    std::uint64_t name = 0;
    Movement movement = Movement::None;
};

FunctionFamily computeFamily(FunctionId function) {
    std::string name(trace::functionName(trace::plainFunction(function)).substr(4));
    std::ranges::transform(name, name.begin(), [](unsigned char c) { return char(std::tolower(c)); });
    const CallClass type = trace::functionClass(function);
    if (type == CallClass::Icollective || type == CallClass::Ineighbor || type == CallClass::RmaRequest) {
        name.erase(0, 1);
    }
    constexpr std::pair<std::string_view, Movement> kMovements[] = {
        {"neighbor_allgather", Movement::NeighborGather},
        {"neighbor", Movement::NeighborAlltoall},
        {"reduce_scatter", Movement::ReduceScatter},
        {"reduce", Movement::Reduce},
        {"scan", Movement::Reduce},
        {"bcast", Movement::Broadcast},
        {"gather", Movement::Gather},
        {"scatter", Movement::Scatter},
        {"alltoall", Movement::Alltoall}};
    const auto* found = std::ranges::find_if(
        kMovements, [&name](const auto& entry) { return name.find(entry.first) != std::string::npos; });
    return {std::hash<std::string>()(name), found != std::end(kMovements) ? found->second : Movement::None};
}

const FunctionFamily& familyOf(FunctionId function) {
    static const std::vector<FunctionFamily> all = [] {
        std::vector<FunctionFamily> families;
        for (unsigned i = 0; i <= unsigned(FunctionId::Count); ++i) {
            families.push_back(computeFamily(FunctionId(i)));
        }
        return families;
    }();
    return all[std::min(std::size_t(function), all.size() - 1)];
}

bool isOneOf(CallClass type, std::initializer_list<CallClass> types) {
    return std::ranges::count(types, type) != 0;
}

int worldRank(const trace::CommInfo& comm, int peer) {
    const std::vector<std::int32_t>& peers = comm.remote.empty() ? comm.members : comm.remote;
    return peer >= 0 && peer < std::ssize(peers) ? peers[std::size_t(peer)] : peer;
}

/// Removes the pieces of these buffers from a call's data. Without bases, those of the call's own arguments.
std::vector<CallData::Piece> takePieces(std::multimap<std::uint32_t, CallData::Piece>& pieces,
                                        const std::vector<std::uint32_t>& bases) {
    std::vector<CallData::Piece> taken;
    const auto takeRange = [&](auto first, auto last) {
        std::transform(first, last, std::back_inserter(taken),
                       [](const auto& entry) { return entry.second; });
        pieces.erase(first, last);
    };
    if (bases.empty()) {
        takeRange(pieces.begin(), pieces.lower_bound(trace::kArgumentBases));
    }
    for (const std::uint32_t base : bases) {
        takeRange(pieces.lower_bound(base), pieces.upper_bound(base));
    }
    return taken;
}

} // namespace

OperationReader::OperationReader(RunSource& run, RankId rank, QStringList ignored, std::vector<bool> skipped)
    : m_source(run.open(rank)), m_ignored(std::move(ignored)), m_skipped(std::move(skipped)) {}

const Operation* OperationReader::peek() {
    while (m_ready.empty() && !m_ended) {
        readEvent();
    }
    return m_ready.empty() ? nullptr : &m_ready.front();
}

Operation OperationReader::take() {
    std::ignore = peek();
    Operation operation = std::move(m_ready.front());
    m_ready.pop_front();
    return operation;
}

bool OperationReader::hasSiteNamed(const QString& rule) const {
    return std::ranges::any_of(m_sites, [&](const auto& site) { return namesSite(rule, site.second.text); });
}

CallSite& OperationReader::siteOf(CodeAddress address) {
    CallSite*& site = m_siteAt[address.value()];
    if (site == nullptr) {
        const replay::SiteText text = m_source->site();
        const bool ignored =
            std::ranges::any_of(m_ignored, [&text](const QString& rule) { return namesSite(rule, text); });
        site = &m_sites
                    .try_emplace({text.file, text.line, text.line == 0 ? text.function : ""},
                                 CallSite{text, ignored})
                    .first->second;
    }
    return *site;
}

const trace::CommInfo& OperationReader::commOf(CommIndex index) {
    const auto [entry, added] = m_comms.try_emplace(index);
    if (added && index != kNoComm) {
        entry->second = m_source->comm(index);
    }
    return entry->second;
}

void OperationReader::readEvent() {
    const SourceEvent event = m_source->next();
    m_hasThreads = event.details != nullptr && event.details->thread != 0;
    if (event.details == nullptr || m_hasThreads) {
        m_ended = true;
        if (!m_begun.empty()) {
            finish(m_begun.front(), nullptr);
        }
        return;
    }
    ++m_events;
    if (event.details->kind == trace::EventKind::Begin) {
        begin(event);
    } else if (!m_begun.empty()) {
        finish(m_begun.back(), &event);
        m_begun.pop_back();
    }
}

void OperationReader::begin(const SourceEvent& event) {
    const trace::EventDetails& details = *event.details;
    const CallClass type = trace::functionClass(details.function);
    CallSite& site = siteOf(details.site);
    const int peer = details.sendPeer != kNoPeer ? details.sendPeer : details.recvPeer;
    m_lastCall = {event.number, details.function, &site, ++site.calls[{details.function, peer}]};
    m_begun.push_back({details, m_lastCall, event.time});
    m_serial += trace::createsRequest(type) ? 1 : 0;
    m_dependsOnTiming = m_dependsOnTiming || trace::isPoll(type) || details.recvPeer == kAnySource ||
                        details.function == FunctionId::Waitany || details.function == FunctionId::Waitsome;
}

std::vector<Operation> OperationReader::operationsOf(const Begun& begun) {
    using enum CallClass;
    using Kind = Operation::Kind;
    const trace::EventDetails& details = begun.details;
    const CallClass type = trace::functionClass(details.function);
    const trace::CommInfo& comm = commOf(details.comm);
    const FunctionFamily& family = familyOf(details.function);
    std::vector<Operation> operations;
    const auto add = [&](Kind kind, int peer, int tag, std::uint64_t name) -> Operation& {
        const Operation::Key key{kind, comm.id, worldRank(comm, peer), tag, name};
        return operations.emplace_back(
            Operation{key, begun.call, 0, 0, &comm, kind == Kind::Receive ? 0 : details.sendBytes});
    };
    const bool both = isOneOf(type, {Sendrecv, Isendrecv});
    if ((both || isOneOf(type, {Send, Isend, SendInit})) && details.sendPeer != kProcNull) {
        add(Kind::Send, details.sendPeer, details.sendTag, 0);
    }
    if ((both || isOneOf(type, {Recv, Irecv, RecvInit, Mrecv, Imrecv})) && details.recvPeer != kProcNull) {
        add(Kind::Receive, details.recvPeer, details.recvTag, 0);
    }
    if (isOneOf(type, {Collective, Icollective, CollectiveInit, Neighbor, Ineighbor, NeighborInit})) {
        Operation& operation = add(Kind::Collective, details.root, kNoTag, family.name);
        operation.movement = family.movement;
        operation.blocksAll = isOneOf(type, {Collective, Neighbor});
    } else if (isOneOf(type, {Rma, RmaRequest})) {
        add(Kind::Other, details.sendPeer != kNoPeer ? details.sendPeer : details.recvPeer, kNoTag,
            family.name);
    } else if (isOneOf(type, {Finalize, Abort, CommCreate, WinCreate, WinCollective, FileOpen})) {
        add(Kind::Other, kNoPeer, kNoTag, family.name).blocksAll = true;
    }
    return operations;
}

void OperationReader::start(Request& request, const Begun& begun, CallData& data, int& edge) {
    request.active = true;
    for (Operation& operation : request.operations) {
        if (operation.key.kind == Operation::Kind::Collective) {
            operation.ordinal = ++m_collectives[operation.key.comm];
        }
        operation.call = begun.call;
        operation.serial = m_started++;
        operation.skipped = isSkipped(operation.serial);
        Operation& started = m_ready.emplace_back(operation);
        started.event = begun.call.event;
        started.time = begun.time;
        if (operation.key.kind == Operation::Kind::Receive) {
            continue;
        }
        for (const CallData::Piece& piece :
             takePieces(data.sent, request.persistent ? request.bases : std::vector<std::uint32_t>())) {
            started.blocks.push_back(piece.block);
            started.signature = piece.signature.length != 0 ? piece.signature : started.signature;
        }
        started.edge = edge;
        edge += int(started.blocks.size());
    }
}

void OperationReader::complete(const Request& request, const trace::Status& status, const SourceEvent& end,
                               CallData& data) {
    using Kind = Operation::Kind;
    for (const Operation& started : request.operations) {
        const bool received = started.key.kind == Kind::Receive && !status.cancelled && status.source >= 0;
        if (!received && started.key.kind != Kind::Collective) {
            continue;
        }
        Operation& done = m_ready.emplace_back(started);
        done.key = received
                       ? Operation::Key{Kind::Delivery, started.key.comm,
                                        worldRank(*started.comm, status.source), status.tag, 0}
                       : Operation::Key{Kind::Result, started.key.comm, kNoPeer, kNoTag, started.ordinal};
        done.event = end.number;
        done.time = end.time;
        for (const CallData::Piece& piece : takePieces(data.filled, request.bases)) {
            done.blocks.push_back(piece.block);
        }
        done.bytes = received ? status.bytes : totalBytes(done.blocks);
    }
}

void OperationReader::finish(const Begun& begun, const SourceEvent* end) {
    const CallClass type = trace::functionClass(begun.details.function);
    CallData data = end != nullptr ? m_log.dataOf(end->number) : CallData();
    const auto requestOf = [this](trace::RequestRef reference) {
        return m_requests.find(m_serial - reference.back);
    };
    Request own{operationsOf(begun), data.remembered};
    own.persistent = isOneOf(
        type, {CallClass::SendInit, CallClass::RecvInit, CallClass::CollectiveInit, CallClass::NeighborInit});
    for (Operation& operation : own.operations) {
        operation.signature = data.inPlaceType;
    }
    int edge = 0;
    if (!own.persistent) {
        start(own, begun, data, edge);
    }
    if (type == CallClass::Start || type == CallClass::RequestFree) {
        for (const trace::RequestRef reference : begun.details.requests) {
            if (const auto found = requestOf(reference); found == m_requests.end()) {
                continue;
            } else if (type == CallClass::Start) {
                start(found->second, begun, data, edge);
            } else {
                m_requests.erase(found);
            }
        }
    }
    if (end == nullptr) {
        return;
    }
    if (!trace::createsRequest(type)) {
        complete(own, end->details->status, *end, data);
    } else if (own.persistent || !own.bases.empty() ||
               (!own.operations.empty() && own.operations.back().key.kind != Operation::Kind::Send)) {
        m_requests[m_serial] = std::move(own);
    }
    for (const trace::Completion& completion : end->details->completions) {
        if (const auto found = requestOf(completion.request);
            found != m_requests.end() && std::exchange(found->second.active, false)) {
            complete(found->second, completion.status, *end, data);
            if (!found->second.persistent) {
                m_requests.erase(found);
            }
        }
    }
    for (const auto& [base, piece] : data.filled) {
        m_ready.push_back({{Operation::Kind::Input},
                           begun.call,
                           end->number,
                           end->time,
                           nullptr,
                           piece.block.bytes,
                           {piece.block}});
        m_ready.back().skipped = isSkipped(m_started == 0 ? 0 : m_started - 1);
    }
}

} // namespace stopline::compare
