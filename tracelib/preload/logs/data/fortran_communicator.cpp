#include "tracelib/preload/logs/data/fortran_communicator.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/rank/mpi/fortran.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>

namespace stopline::preload {
namespace {

bool readsCommunicator(Word site) {
    static constexpr SymbolName kReaders[] = {
        {"ompi_alltoallw_f"}, {"ompi_ialltoallw_f"}, {"ompi_alltoallw_init_f"}};
    static constinit AddressRange code[std::size(kReaders)] = {};
    static constinit bool isKnown = false;
    if (!isKnown && isFortranLayerCode(fromWord<const void*>(site))) {
        isKnown = true;
        const DynamicModule layer(moduleAt(site));
        std::ranges::transform(kReaders, code, [&layer](const SymbolName& name) {
            const Symbol* symbol = layer.find(name);
            return symbol != nullptr ? AddressRange{std::uint64_t(layer.addressOf(*symbol)), symbol->st_size}
                                     : AddressRange{};
        });
    }
    return std::ranges::any_of(
        code, [site](AddressRange one) { return std::uint64_t(site) - one.begin < one.bytes; });
}

} // namespace

void logPeerCount(const LoggedCall& call, Word communicator, EffectList& record) {
    const auto comm = fromWord<MPI_Comm>(communicator);
    if (!readsCommunicator(call.site) || !isSome(comm)) {
        return;
    }
    const Asking asking;
    int inter = 0;
    int peers = 0;
    mpi.real.Comm_test_inter(comm, &inter);
    (inter != 0 ? mpi.real.Comm_remote_size : mpi.real.Comm_size)(comm, &peers);
    record.add(EffectKind::PeerCount, 0, 0, std::uint64_t(peers));
}

Word communicatorWithPeers(std::uint64_t peers) {
    static constinit int group[16] = {};
    static constinit const int* object[64] = {};
    std::ranges::fill(group, int(peers));
    std::ranges::fill(object, &group[0]);
    return toWord(&object);
}

} // namespace stopline::preload
