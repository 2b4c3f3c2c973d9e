#include "tracelib/preload/features/checks/nan_watch.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/nan_search.h"
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdio>

namespace stopline::preload {

namespace {

constexpr std::int64_t kNotSearched = -2;
/// Of the thread's call in progress: the offset of the first NaN, or -1.
__thread std::int64_t nanOffset __attribute__((tls_model("initial-exec")));

bool isWatchedReduction(const LoggedCall& call) {
    return call.spec->action >= Action::Reduce && call.spec->action <= Action::ReduceScatter &&
           call.spec->timing != Timing::Persistent && call.events != Events::None;
}

bool reducesInPlace(const LoggedCall& call) {
    return isInPlace(call.get<const void*>(Role::SendBuffer));
}

std::int64_t searchContribution(const TypeLayout& layout, Word buffer, std::int64_t count) {
    const std::int64_t width = realBytesOf(layout.signature);
    const std::int64_t bytes = count * layout.size;
    std::int64_t index = -1;
    if (width != 0 && count > 0 && layout.runs.empty()) {
        runGuarded([&] { index = firstNanIn(buffer + layout.start, bytes, width); });
    }
    return index < 0 ? -1 : index * width / layout.signature.runs[0].bytes;
}

} // namespace

void lookForNanBefore(const LoggedCall& call) {
    nanOffset = kNotSearched;
    if (isWatchedReduction(call) && reducesInPlace(call) && call.has(Role::RecvCount)) {
        if (const TypeLayout* layout = dataLog.layouts.known(call.get<MPI_Datatype>(Role::RecvType))) {
            nanOffset = searchContribution(*layout, call.get(Role::RecvBuffer), call.get(Role::RecvCount));
        }
    }
}

bool lookForNanAfter(const LoggedCall& call, std::uint64_t eventAtEntry) {
    // The result of a reduction in place stands in for its input, unless MPI is still writing it.
    const bool inPlace = isWatchedReduction(call) && reducesInPlace(call);
    if (isWatchedReduction(call) && nanOffset == kNotSearched &&
        (!inPlace || call.spec->timing == Timing::Now)) {
        forEachTransfer(call, [&](const Transfer& transfer) {
            if (const TypeLayout* layout =
                    transfer.output() == inPlace ? dataLog.layouts.of(transfer.type) : nullptr) {
                nanOffset = searchContribution(*layout, call.get(transfer.roles.buffer), transfer.count);
            }
        });
    }
    if (nanOffset >= 0 && rankChecker == nullptr) { // the checks report it themselves
        char text[64];
        CheckRecord record;
        record.kind = CheckRecord::Kind::Problem;
        record.problem = RankProblem::NotANumber;
        record.call = {eventAtEntry, thread.ordinal, std::uint64_t(call.site)};
        record.text = {
            text, std::size_t(std::snprintf(text, sizeof text, "at offset %ld of its buffer", nanOffset))};
        Reporter::write(record);
    }
    return nanOffset >= 0;
}

} // namespace stopline::preload
