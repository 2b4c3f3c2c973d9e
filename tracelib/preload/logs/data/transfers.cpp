#include "tracelib/preload/logs/data/transfers.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

#include <algorithm>
#include <sys/uio.h>

namespace stopline::preload {

namespace {

bool describeTransfers(const LoggedCall& call, EffectList& effects) {
    bool known = true;
    const auto describe = [&](const Transfer& transfer) {
        const BufferRoles& roles = transfer.roles;
        const TypeLayout* layout = dataLog.layouts.of(transfer.type);
        if (layout == nullptr) {
            known = false;
        } else if (layout->size > 0 && transfer.count > 0) {
            layout->describe(effects, roles.kind, call.argument(roles.buffer),
                             transfer.offset * (call.has(roles.types) ? 1 : layout->extent), transfer.count);
        }
    };
    return forEachTransfer(call, describe) && known;
}

} // namespace

EffectList* TransferDescriptions::describe(const LoggedCall& call, Description& description) {
    description.effects.clear();
    if (describeTransfers(call, description.effects) && !description.effects.failed()) {
        return &description.effects;
    }
    description.key = {};
    return nullptr;
}

void hashInPlaceData(const LoggedCall& call, EffectList& effects) {
    const Action action = call.spec->action;
    const bool reduces = action == Action::Reduce || action == Action::Allreduce || action == Action::Exscan;
    const bool inPlace = reduces ? isInPlace(call.get<const void*>(Role::SendBuffer))
                                 : replacesItsMessage(call) && call.get(Role::Dest) != MPI_PROC_NULL;
    if (!inPlace || call.spec->timing == Timing::Persistent || call.get(Role::RecvCount) <= 0) {
        return;
    }
    const TypeLayout* layout = dataLog.layouts.known(call.get<MPI_Datatype>(Role::RecvType));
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
