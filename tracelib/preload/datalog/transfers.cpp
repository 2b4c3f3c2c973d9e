#include "tracelib/preload/datalog/transfers.h"

#include "tracelib/preload/datalog/datatypes.h"
#include "tracelib/preload/rank.h"

#include <algorithm>
#include <sys/uio.h>

namespace stopline::preload {

namespace {

struct BufferRoles {
    EffectKind kind;
    Role buffer, count, counts, offsets, type, types;
};
constexpr BufferRoles kSendRoles{EffectKind::Sent,  Role::SendBuffer, Role::SendCount, Role::SendCounts,
                                 Role::SendOffsets, Role::SendType,   Role::SendTypes};
constexpr BufferRoles kRecvRoles{EffectKind::Produced, Role::RecvBuffer, Role::RecvCount, Role::RecvCounts,
                                 Role::RecvOffsets,    Role::RecvType,   Role::RecvTypes};

bool replacesItsMessage(const LoggedCall& call) {
    return call.spec->action == Action::Message &&
           call.argument(Role::SendBuffer) == call.argument(Role::RecvBuffer);
}

class TransferList {
  public:
    TransferList(const LoggedCall& call, EffectList& effects) : m_call(call), m_effects(effects) {}

    bool describe() {
        if (m_call.spec->action == Action::Message) {
            message();
        } else if (m_call.spec->action == Action::Fill) {
            blocks(kRecvRoles, 1);
        } else {
            collective();
        }
        return m_complete;
    }

  private:
    /// `offset` counts elements, or bytes if each peer has its own type.
    void add(const BufferRoles& roles, std::int64_t count, std::int64_t offset = 0, int peer = 0) {
        if (count <= 0 || isInPlace(m_call.get<const void*>(roles.buffer))) {
            return;
        }
        const bool perPeer = m_call.has(roles.types);
        const TypeLayout* layout = typeLayouts.of(perPeer ? m_call.get<const MPI_Datatype*>(roles.types)[peer]
                                                          : m_call.get<MPI_Datatype>(roles.type));
        if (layout == nullptr) {
            m_complete = false;
        } else if (layout->size > 0) {
            const trace::Payload payload{0, 0, layout->extent};
            m_effects.add(roles.kind, m_call.argument(roles.buffer),
                          layout->start + offset * (perPeer ? 1 : layout->extent),
                          static_cast<std::uint64_t>(count * layout->size),
                          static_cast<std::uint32_t>(layout->runs.size()));
            m_effects.append(&payload, sizeof payload);
            m_effects.append(layout->runs.data(), layout->runs.size_bytes());
        }
    }

    void blocks(const BufferRoles& roles, int peers) {
        if (!m_call.has(roles.counts)) {
            add(roles, m_call.get(roles.count) * peers);
        } else if (!isInPlace(m_call.get<const void*>(roles.buffer))) {
            for (int i = 0; i < peers; ++i) {
                add(roles, m_call.element(roles.counts, i), m_call.element(roles.offsets, i), i);
            }
        }
    }

    void message() {
        const bool partitioned = m_call.has(Role::Partitions);
        if (m_call.has(Role::SendBuffer) && m_call.get(Role::Dest) != MPI_PROC_NULL &&
            !replacesItsMessage(m_call) && !partitioned) {
            blocks(kSendRoles, 1);
        }
        if (m_call.has(Role::RecvBuffer) &&
            !(m_call.has(Role::Source) && m_call.get(Role::Source) == MPI_PROC_NULL)) {
            // The status of a partitioned receive or of MPI_Isendrecv has no reliable count.
            const bool whole = partitioned || (m_call.has(Role::SendBuffer) && m_call.has(Role::Request));
            BufferRoles roles = kRecvRoles;
            roles.kind = whole ? EffectKind::Produced : EffectKind::Received;
            blocks(roles, partitioned ? m_call.get<int>(Role::Partitions) : 1);
        }
    }

    void exchange(int sent, int received) {
        blocks(kSendRoles, sent);
        blocks(kRecvRoles, received);
    }

    void neighbors(MPI_Comm comm, int self) {
        int topology = MPI_UNDEFINED;
        int sources = 0;
        int destinations = 0;
        real.Topo_test(comm, &topology);
        if (topology == MPI_CART) {
            real.Cartdim_get(comm, &sources);
            destinations = sources *= 2;
        } else if (topology == MPI_GRAPH) {
            real.Graph_neighbors_count(comm, self, &sources);
            destinations = sources;
        } else {
            int weighted = 0;
            real.Dist_graph_neighbors_count(comm, &sources, &destinations, &weighted);
        }
        exchange(m_call.spec->action == Action::NeighborGather ? std::min(destinations, 1) : destinations,
                 sources);
    }

    void reduceScatter(MPI_Comm comm, int self) {
        int size = 0;
        real.Comm_size(comm, &size);
        const auto share = [this](int member) {
            return m_call.has(Role::RecvCounts) ? m_call.element(Role::RecvCounts, member)
                                                : m_call.get(Role::RecvCount);
        };
        std::int64_t total = 0;
        for (int i = 0; i < size; ++i) {
            total += share(i);
        }
        add(kSendRoles, total);
        add(kRecvRoles, share(self));
    }

    void collective() {
        const auto comm = m_call.get<MPI_Comm>(Role::Comm);
        int inter = 0;
        int self = 0;
        int peers = 0;
        real.Comm_test_inter(comm, &inter);
        real.Comm_rank(comm, &self);
        (inter != 0 ? real.Comm_remote_size : real.Comm_size)(comm, &peers);
        const int root = m_call.get<int>(Role::Root);
        const int asRoot = root == (inter != 0 ? MPI_ROOT : self) ? 1 : 0;
        const int asLeaf = root != MPI_ROOT && root != MPI_PROC_NULL ? 1 : 0;
        switch (m_call.spec->action) {
        case Action::Bcast:
            return exchange(asRoot, asLeaf * (1 - asRoot));
        case Action::Gather:
            return exchange(asLeaf, asRoot * peers);
        case Action::Scatter:
            return exchange(asRoot * peers, asLeaf);
        case Action::Allgather:
            return exchange(1, peers);
        case Action::Alltoall:
            return exchange(peers, peers);
        case Action::Reduce:
            return exchange(asLeaf, asRoot);
        case Action::Allreduce:
            return exchange(1, 1);
        case Action::Exscan:
            return exchange(1, self == 0 ? 0 : 1);
        case Action::ReduceScatter:
            return reduceScatter(comm, self);
        default:
            return neighbors(comm, self);
        }
    }

    const LoggedCall& m_call;
    EffectList& m_effects;
    bool m_complete = true;
};

} // namespace

bool describeTransfers(const LoggedCall& call, EffectList& effects) {
    return TransferList(call, effects).describe();
}

void hashInPlaceData(const LoggedCall& call, EffectList& effects) {
    const Action action = call.spec->action;
    const bool reduces = action == Action::Reduce || action == Action::Allreduce || action == Action::Exscan;
    const bool inPlace = reduces ? isInPlace(call.get<const void*>(Role::SendBuffer))
                                 : replacesItsMessage(call) && call.get(Role::Dest) != MPI_PROC_NULL;
    if (!inPlace || call.spec->timing == Timing::Persistent || call.get(Role::RecvCount) <= 0) {
        return;
    }
    const TypeLayout* layout = typeLayouts.known(call.get<MPI_Datatype>(Role::RecvType));
    if (layout == nullptr || !layout->runs.empty()) {
        return;
    }
    // MPI has not checked the arguments yet. The kernel reads the buffer, so a bad pointer cannot fault here.
    std::byte start[1024];
    const std::size_t bytes =
        std::min(sizeof start, static_cast<std::size_t>(call.get(Role::RecvCount) * layout->size));
    const iovec to{start, bytes};
    const iovec from{fromWord<void*>(call.get(Role::RecvBuffer) + layout->start), bytes};
    if (bytes > 0 && kernel(SYS_process_vm_readv, rank.pid, &to, 1, &from, 1, 0) == toWord(bytes)) {
        const trace::Payload payload{trace::contentHash(start, bytes), 0, 0};
        effects.add(EffectKind::Sent, call.argument(Role::RecvBuffer), layout->start, bytes);
        effects.append(&payload, sizeof payload);
    }
}

} // namespace stopline::preload
