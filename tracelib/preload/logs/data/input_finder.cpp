#include "tracelib/preload/logs/data/input_finder.h"

#include "tracelib/format/logs/thread_log.h"

#include <algorithm>

namespace stopline::preload {

using trace::CallRecord;
using trace::InputRecord;

namespace {

template <typename Ends, typename Matches>
const InputRecord* scan(std::span<const std::byte> stream, std::uint64_t from, Ends ends, Matches matches) {
    while (from < stream.size()) {
        const CallRecord* record = trace::validRecord(stream.subspan(from));
        if (record == nullptr || (trace::asThreadInput(*record) == nullptr && ends(*record))) {
            break;
        }
        if (const InputRecord* input = trace::asInput(*record); input != nullptr && matches(*input)) {
            return input;
        }
        from += record->bytes;
    }
    return nullptr;
}

} // namespace

const InputRecord* InputFinder::find(const InputQuery& query, std::uint64_t event,
                                     std::uint64_t& cursor) const {
    constexpr int kNearRecords = 4;
    const auto sameKey = [&](const InputRecord& input) { return input.key == query.key; };
    const auto atNextEvent = [event](const CallRecord& record) { return record.event > event; };
    const auto never = [](const CallRecord&) { return false; };
    const auto after = [](int count) { return [count](const CallRecord&) mutable { return count-- == 0; }; };
    const std::uint64_t from = std::max(cursor, query.mainThread ? afterCall : afterEvent);

    const InputRecord* found = nullptr;
    if (query.onlyFailure) {
        found = scan(stream, from, after(kNearRecords), sameKey);
    } else if (query.mainThread || !query.sleeps) {
        found = scan(stream, from, atNextEvent, sameKey);
        // The threads of a parallel region may have shared the work differently, and in another order.
        const auto byOtherThread = [](const InputRecord& input) { return input.byOtherThread != 0; };
        if (found == nullptr &&
            (!query.mainThread || scan(stream, afterEvent, atNextEvent, byOtherThread) != nullptr)) {
            found = scan(stream, afterEvent, atNextEvent, sameKey);
        }
    }
    if (found == nullptr && query.mainThread && query.anyName) {
        found = scan(stream, from, after(1),
                     [&](const InputRecord& input) { return input.header.arguments == query.function; });
    } else if (found == nullptr && !query.mainThread && !query.onlyFailure) {
        found = scan(stream, std::max(cursor, start), never, sameKey); // it runs beside the MPI calls
    }
    if (found != nullptr) {
        const auto at = static_cast<std::uint64_t>(reinterpret_cast<const std::byte*>(found) - stream.data());
        cursor = std::max(cursor, at + found->header.bytes);
    }
    return found;
}

} // namespace stopline::preload
