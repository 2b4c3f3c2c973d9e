#include "replay/seeker/questions/lines/entry_finder.h"

#include <algorithm>
#include <ranges>

namespace stopline::seek {

EntryFinder::EntryFinder(const std::set<Address>& entries) {
    for (const Address entry : entries) {
        addTap(entry);
    }
}

std::optional<EntryFinder::Entry> EntryFinder::find(std::uint64_t earlier) const {
    CallsByThread before;
    for (const auto& [segment, ofThreads] : m_calls) {
        const std::uint64_t rounds = std::ranges::max(std::views::values(ofThreads));
        for (std::uint64_t round = 0; round < rounds; ++round) {
            for (const auto& [thread, calls] : ofThreads) {
                if (round < calls && earlier-- == 0) {
                    return Entry{.thread = thread,
                                 .segment = segment,
                                 .earlierInSegment = round,
                                 .earlierInReplay = before[thread] + round};
                }
            }
        }
        for (const auto& [thread, calls] : ofThreads) {
            before[thread] += calls;
        }
    }
    return std::nullopt;
}

} // namespace stopline::seek
