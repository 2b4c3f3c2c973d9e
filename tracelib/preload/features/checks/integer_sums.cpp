#include "tracelib/preload/features/checks/integer_sums.h"

#include "tracelib/preload/features/checks/arguments.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

#include <cstring>
#include <limits>

namespace stopline::preload {

namespace {

template <typename Integer>
void listLargeElements(Word address, std::int64_t count, int ranks, NumberList& list) {
    const std::int64_t limit = std::numeric_limits<Integer>::max() / (trace::kSummandShare * ranks);
    std::size_t listed = 0;
    for (std::int64_t i = 0; i < count && listed < trace::kMostSummands; ++i) {
        Integer value = 0;
        std::memcpy(&value, fromWord<const Integer*>(address) + i, sizeof value);
        if (value > limit || value < -limit) [[unlikely]] {
            list.add({i, value});
            ++listed;
        }
    }
}

} // namespace

void logSummands(const CheckedCall& call, bool result, TypeCatalog& types, const ProcessMemory& memory,
                 Reporter& reporter) {
    const Action action = call.spec->action;
    const Timing timing = call.spec->timing;
    if (action < Action::Reduce || action > Action::ReduceScatter || timing == Timing::Persistent ||
        (result && (timing != Timing::Now || action > Action::Allreduce)) ||
        trace::operationNames()[operationOf(call)] != "SUM") {
        return;
    }
    const bool output = result || isInPlace(call.get<const void*>(Role::SendBuffer));
    forEachTransfer(call, [&](const Transfer& transfer) {
        const TypeLayout* layout = transfer.output() == output ? types.layoutOf(transfer.type) : nullptr;
        if (layout == nullptr || !layout->signature.uniform() || !layout->runs.empty() ||
            layout->signature.runs[0].basic().values != trace::ValueClass::Signed) {
            return;
        }
        const Region data{call.get(transfer.roles.buffer) + layout->start, transfer.count * layout->size, 1,
                          0};
        const int width = layout->signature.runs[0].bytes;
        if ((width != 2 && width != 4 && width != 8) || !memory.readable(data)) {
            return;
        }
        int ranks = 1;
        mpi.real.Comm_size(call.get<MPI_Comm>(Role::Comm), &ranks);
        NumberList& list = reporter.numbers();
        if (width == 2) {
            listLargeElements<std::int16_t>(data.begin, data.bytes / width, ranks, list);
        } else if (width == 4) {
            listLargeElements<std::int32_t>(data.begin, data.bytes / width, ranks, list);
        } else {
            listLargeElements<std::int64_t>(data.begin, data.bytes / width, ranks, list);
        }
        if (!list.text().empty()) {
            reporter.writeBulk(CheckRecord::Kind::Summands, call.mark, result ? 1 : 0, list.text());
        }
    });
}

} // namespace stopline::preload
