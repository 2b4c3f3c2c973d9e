// Which pieces of its buffers a call sends and fills on this rank.
#pragma once

#include "tracelib/preload/logs/data/effects.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/mpi/neighbors.h"

#include <algorithm>

namespace stopline::preload {

struct BufferRoles {
    EffectKind kind;
    Role buffer, count, counts, offsets, type, types;
};
inline constexpr BufferRoles kSendRoles{EffectKind::Sent, Role::SendBuffer,  Role::SendCount,
                                        Role::SendCounts, Role::SendOffsets, Role::SendType,
                                        Role::SendTypes};
inline constexpr BufferRoles kRecvRoles{EffectKind::Produced, Role::RecvBuffer,  Role::RecvCount,
                                        Role::RecvCounts,     Role::RecvOffsets, Role::RecvType,
                                        Role::RecvTypes};

/// A piece of a buffer. `offset` counts elements, or bytes if each peer has its own type.
struct Transfer {
    const BufferRoles& roles;
    MPI_Datatype type;
    std::int64_t count; ///< It is never 0.
    std::int64_t offset;
    int peer;

    [[nodiscard]] bool output() const { return roles.kind != EffectKind::Sent; }
};

/// Returns true for messages and collectives with data.
constexpr bool exchangesData(Action action) {
    return action >= Action::Message && action <= Action::NeighborAlltoall;
}

[[gnu::always_inline]] inline bool replacesItsMessage(CallView call) {
    return call.spec->action == Action::Message &&
           call.argument(Role::SendBuffer) == call.argument(Role::RecvBuffer);
}

/// Returns true if a one-sided call writes to its target.
inline bool writesTarget(const LoggedCall& call) {
    return call.has(Role::SendBuffer) && call.get<MPI_Op>(Role::Operation) != mpi.predefined.noOperation;
}

/// Implements forEachTransfer(), and lives only for that call.
template <typename Visit>
class TransferWalk {
  public:
    TransferWalk(const LoggedCall& call, Visit visit) : m_call(call), m_visit(visit) {}

    bool run() {
        if (m_call.spec->action == Action::Message) {
            message();
        } else if (m_call.spec->action == Action::Fill) {
            blocks(kRecvRoles, 1);
        } else if (m_call.spec->action == Action::Access) {
            access();
        } else {
            collective();
        }
        return m_complete;
    }

  private:
    void add(const BufferRoles& roles, std::int64_t count, std::int64_t offset = 0, int peer = 0) {
        if (count != 0 && !isInPlace(m_call.get<const void*>(roles.buffer))) {
            const auto type = m_call.has(roles.types) ? m_call.get<const MPI_Datatype*>(roles.types)[peer]
                                                      : m_call.get<MPI_Datatype>(roles.type);
            m_visit(Transfer{roles, type, count, offset, peer});
        }
    }

    bool hasArrays(const BufferRoles& roles) {
        for (const Role role : {roles.counts, roles.offsets, roles.types}) {
            m_complete = m_complete && (!m_call.has(role) || m_call.get(role) != 0);
        }
        return m_complete;
    }

    void blocks(const BufferRoles& roles, int peers) {
        if (!m_call.has(roles.counts)) {
            add(roles, m_call.get(roles.count) * peers);
        } else if (peers > 0 && !isInPlace(m_call.get<const void*>(roles.buffer)) && hasArrays(roles)) {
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

    void access() {
        for (const BufferRoles* roles : {&kSendRoles, &kRecvRoles}) {
            if (m_call.get(Role::Target) != MPI_PROC_NULL &&
                (roles == &kSendRoles ? writesTarget(m_call) : m_call.has(Role::RecvBuffer))) {
                add(*roles, m_call.has(roles->count) ? m_call.get(roles->count) : 1);
            }
        }
    }

    void exchange(int sentBlocks, int receivedBlocks) {
        blocks(kSendRoles, sentBlocks);
        blocks(kRecvRoles, receivedBlocks);
    }

    void presentBlocks(const BufferRoles& roles, const Neighbors::Side& side) {
        for (int i = 0; i < side.count && hasArrays(roles); ++i) {
            if (side.has(i) && m_call.has(roles.counts)) {
                add(roles, m_call.element(roles.counts, i), m_call.element(roles.offsets, i), i);
            } else if (side.has(i)) {
                add(roles, m_call.get(roles.count), m_call.get(roles.count) * i, i);
            }
        }
    }

    /// It is not inlined, so that other calls do not need the stack for the list.
    [[gnu::noinline]] void neighbors(MPI_Comm comm) {
        const Neighbors peers(comm);
        const auto visit = [&](const BufferRoles& roles, const Neighbors::Side& side) {
            peers.anyAbsent() ? presentBlocks(roles, side) : blocks(roles, side.count);
        };
        if (m_call.spec->action == Action::NeighborGather) {
            blocks(kSendRoles, std::min(peers.destinations().present(), 1));
        } else {
            visit(kSendRoles, peers.destinations());
        }
        visit(kRecvRoles, peers.sources());
    }

    void reduceScatter(MPI_Comm comm, int self) {
        if (!hasArrays(kRecvRoles)) {
            return;
        }
        int size = 0;
        mpi.real.Comm_size(comm, &size);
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
        mpi.real.Comm_test_inter(comm, &inter);
        mpi.real.Comm_rank(comm, &self);
        (inter != 0 ? mpi.real.Comm_remote_size : mpi.real.Comm_size)(comm, &peers);
        const int root = m_call.get<int>(Role::Root);
        const int ownRoot = inter != 0 ? MPI_ROOT : self;
        const int asRoot = root == ownRoot ? 1 : 0;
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
            return neighbors(comm);
        }
    }

    const LoggedCall& m_call;
    Visit m_visit;
    bool m_complete = true;
};

/// Visits the sent pieces, then the filled ones. The communicator must be valid. Returns false if an array is
/// null.
template <typename Visit>
bool forEachTransfer(const LoggedCall& call, Visit visit) {
    return TransferWalk<Visit>(call, visit).run();
}

} // namespace stopline::preload
