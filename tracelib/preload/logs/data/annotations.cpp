#include "tracelib/preload/logs/data/annotations.h"

#include "tracelib/format/logs/neighbor_log.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/rank/mpi/neighbors.h"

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
    const Neighbors neighbors(call.get<MPI_Comm>(Role::Comm));
    if (const std::span ranks = neighbors.listed(); !ranks.empty()) {
        const std::uint32_t form = (neighbors.isCartesian() ? trace::kCartesianNeighbors : 0) |
                                   (neighbors.anyAbsent() ? trace::kOnlyPresentNeighbors : 0);
        effects.add(EffectKind::Neighbors, form, neighbors.sources().count, ranks.size_bytes());
        effects.append(ranks.data(), ranks.size_bytes());
    }
}

} // namespace stopline::preload
