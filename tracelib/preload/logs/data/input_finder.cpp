#include "tracelib/preload/logs/data/input_finder.h"

#include "tracelib/format/logs/thread_log.h"

#include <algorithm>

namespace stopline::preload {

using trace::CallRecord;
using trace::InputRecord;

namespace {

using Search = VainSearches::Search;

/// Moves `from` to the record at which it stops.
template <typename Ends, typename Matches>
const InputRecord* scan(std::span<const std::byte> stream, std::uint64_t& from, Ends ends, Matches matches) {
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

template <typename Ends, typename Matches>
const InputRecord* scanOnce(const InputFinder& finder, const Search& search, Ends ends, Matches matches) {
    std::uint64_t position = finder.vain != nullptr ? finder.vain->resume(search) : search.from;
    const InputRecord* found = scan(finder.stream, position, ends, matches);
    if (found == nullptr && finder.vain != nullptr) {
        finder.vain->note(search, position);
    }
    return found;
}

} // namespace

const VainSearches::Entry* VainSearches::covering(const Search& search) const {
    const auto* entry = std::ranges::find_if(m_entries, [&](const Entry& one) {
        return one.search.kind == search.kind && one.search.key == search.key &&
               one.search.event == search.event && one.search.from <= search.from && search.from < one.end;
    });
    return entry != m_entries.end() ? entry : nullptr;
}

std::uint64_t VainSearches::resume(const Search& search) const {
    const Entry* entry = covering(search);
    return entry != nullptr ? entry->end : search.from;
}

void VainSearches::note(const Search& search, std::uint64_t end) {
    if (const Entry* entry = covering(search)) {
        m_entries[static_cast<std::size_t>(entry - m_entries.data())].end = end;
    } else if (end > search.from) {
        m_entries[m_oldest] = {search, end};
        m_oldest = (m_oldest + 1) % m_entries.size();
    }
}

const InputRecord* InputFinder::find(const InputQuery& query, std::uint64_t event,
                                     std::uint64_t& cursor) const {
    constexpr int kNearRecords = 4;
    const auto sameKey = [&](const InputRecord& input) { return input.key == query.key; };
    const auto atNextEvent = [event](const CallRecord& record) { return record.event > event; };
    const auto never = [](const CallRecord&) { return false; };
    const auto after = [](int count) { return [count](const CallRecord&) mutable { return count-- == 0; }; };
    const std::uint64_t from = std::max(cursor, query.mainThread ? afterCall : afterEvent);
    const auto inEvent = [&](std::uint64_t begin) {
        return scanOnce(*this, {Search::Kind::KeyInEvent, query.key, event, begin}, atNextEvent, sameKey);
    };
    const auto hasInputOfOtherThread = [&] {
        return scanOnce(*this, {Search::Kind::OtherThreadInEvent, 0, event, afterEvent}, atNextEvent,
                        [](const InputRecord& input) { return input.byOtherThread != 0; }) != nullptr;
    };

    const InputRecord* found = nullptr;
    if (query.onlyFailure) {
        std::uint64_t position = from;
        found = scan(stream, position, after(kNearRecords), sameKey);
    } else if (query.mainThread || !query.sleeps) {
        found = inEvent(from);
        // The threads of a parallel region may have shared the work differently, and in another order.
        if (found == nullptr && (!query.mainThread || hasInputOfOtherThread())) {
            found = inEvent(afterEvent);
        }
    }
    if (found == nullptr && query.mainThread && query.anyName) {
        std::uint64_t position = from;
        found = scan(stream, position, after(1),
                     [&](const InputRecord& input) { return input.header.arguments == query.function; });
    } else if (found == nullptr && !query.mainThread && !query.onlyFailure) {
        // It runs beside the MPI calls.
        found = scanOnce(*this, {Search::Kind::KeyAnywhere, query.key, 0, std::max(cursor, start)}, never,
                         sameKey);
    }
    if (found != nullptr) {
        const auto at = static_cast<std::uint64_t>(reinterpret_cast<const std::byte*>(found) - stream.data());
        cursor = std::max(cursor, at + found->header.bytes);
    }
    return found;
}

} // namespace stopline::preload
