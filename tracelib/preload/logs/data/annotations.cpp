#include "tracelib/preload/logs/data/annotations.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

#include <algorithm>

namespace stopline::preload {

void annotatePacking(const LoggedCall& call, EffectList& effects) {
    const bool native = call.has(Role::Comm) && call.words[1] > 0;
    if (const TypeLayout* layout =
            native ? dataLog.layouts.of(call.get<MPI_Datatype>(Role::SendType)) : nullptr) {
        layout->describe(effects, EffectKind::Packed, 0, 0, call.words[1]);
    }
}

void annotateInPlaceType(const LoggedCall& call, EffectList& effects) {
    const bool inPlace = exchangesData(call.spec->action) && call.has(Role::SendBuffer) &&
                         call.has(Role::RecvType) && call.get(Role::RecvBuffer) != 0 &&
                         (replacesItsMessage(call) || isInPlace(call.get<const void*>(Role::SendBuffer)));
    // TransferDescriptions has looked the type up, unless the call moves no data.
    if (const TypeLayout* layout =
            inPlace ? dataLog.layouts.known(call.get<MPI_Datatype>(Role::RecvType)) : nullptr) {
        const TypeLayout plain{0, 0, 0, {}, layout->signature};
        plain.describe(effects, EffectKind::Packed, call.argument(Role::RecvBuffer), 0, 0);
    }
}

void annotateNeighbors(const LoggedCall& call, EffectList& effects) {
    constexpr int kMostNeighbors = 256; // sources and destinations together
    int ranks[kMostNeighbors];
    int weights[kMostNeighbors];
    const auto comm = call.get<MPI_Comm>(Role::Comm);
    int topology = MPI_UNDEFINED;
    int sources = 0;
    int destinations = 0;
    mpi.real.Topo_test(comm, &topology);
    if (topology == MPI_CART) {
        mpi.real.Cartdim_get(comm, &sources);
        sources = std::min(2 * sources, kMostNeighbors);
        for (int i = 0; i < sources; i += 2) {
            STOPLINE_LOCAL_MPI(Cart_shift)(comm, i / 2, 1, &ranks[i], &ranks[i + 1]);
        }
    } else if (topology == MPI_GRAPH) {
        int self = 0;
        mpi.real.Comm_rank(comm, &self);
        mpi.real.Graph_neighbors_count(comm, self, &sources);
        if (2 * sources > kMostNeighbors) {
            return;
        }
        STOPLINE_LOCAL_MPI(Graph_neighbors)(comm, self, sources, ranks);
        std::copy_n(ranks, destinations = sources, ranks + sources);
    } else {
        int weighted = 0;
        mpi.real.Dist_graph_neighbors_count(comm, &sources, &destinations, &weighted);
        if (sources + destinations > kMostNeighbors) {
            return;
        }
        STOPLINE_LOCAL_MPI(Dist_graph_neighbors)
        (comm, sources, ranks, weights, destinations, ranks + sources, weights + sources);
    }
    const std::size_t bytes = sizeof(int) * static_cast<std::size_t>(sources + destinations);
    effects.add(EffectKind::Neighbors, topology == MPI_CART ? 1 : 0, sources, bytes);
    effects.append(ranks, bytes);
}

} // namespace stopline::preload
