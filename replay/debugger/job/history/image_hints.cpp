#include "replay/debugger/job/history/image_hints.h"

#include "replay/model/describe/words.h"
#include "replay/protocol/history/history_lookup.h"

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

ImageHint findChangeOfCell(const StoredHistory& history, RankId rank, const std::optional<seek::Cell>& cell,
                           std::uint64_t segment) {
    const history::LogBracket edge =
        history::bracketOf(history.folder, history.index, rank.value(), {.segment = segment - 1});
    const std::int64_t edgeNs = std::min(edge.afterNs, history.endNs());
    std::vector<history::ImageSet> older = history.index.completeSets();
    std::erase_if(older, [&edge](const history::ImageSet& set) { return set.number > edge.set.number; });
    std::ranges::reverse(older);
    const auto differing = std::ranges::find_if(older, [&](const history::ImageSet& set) {
        return !cell || history::memoryInSet(history.folder, history.index, set.number, rank.value(),
                                             cell->address, cell->bytes.size()) != cell->bytes;
    });
    const auto start = differing != older.end() ? differing : std::prev(older.end());
    ImageHint hint{.time = {.fromNs = start->timeNs, .toNs = edgeNs}, .ranks = {rank}};
    if (start == older.begin() || edgeNs - start->timeNs <= lookBackNs(history)) {
        return hint; // one replay has all that time, so nothing is skipped
    }
    const history::ImageSet& oldestEqual = *std::prev(start);
    hint.time.toNs = oldestEqual.timeNs;
    hint.segment = history::firstSegmentOf(
        history::cutOf(history.folder, history.index, oldestEqual.number, rank.value()));
    hint.text = u"the time from %1 to %2 was not searched, because the images of rank %3 have this value at "
                u"that address throughout; a write between two of them would be missed"_s.arg(
                    jobTimeText(oldestEqual.timeNs), jobTimeText(edgeNs), rankText(rank));
    return hint;
}

std::optional<ImageHint> findFirstException(const StoredHistory& history) {
    const std::vector<history::ImageSet> sets = history.index.completeSets();
    ImageHint hint;
    auto set = sets.begin();
    for (; set != sets.end(); ++set) {
        const std::map<std::int32_t, bool> flags =
            history::floatFlagsInSet(history.folder, history.index, set->number);
        for (const auto& [rank, hasRaised] : flags) {
            if (hasRaised) {
                hint.ranks << RankId(rank);
            }
        }
        if (flags.size() < history.index.hostOfRank.size() ||
            (set == sets.begin() && !hint.ranks.isEmpty())) {
            return std::nullopt;
        }
        if (!hint.ranks.isEmpty()) {
            break;
        }
    }
    hint.time = {.fromNs = std::prev(set)->timeNs, .toNs = set != sets.end() ? set->timeNs : INT64_MAX};
    hint.text =
        u"no image up to %1 has the flag of a floating-point exception"_s.arg(jobTimeText(hint.time.fromNs));
    if (!hint.ranks.isEmpty()) {
        hint.text +=
            u", and at %1 those of %2 have one"_s.arg(jobTimeText(hint.time.toNs), rankListText(hint.ranks));
    }
    hint.text += u"; that is a hint, because it is the flag of one thread, and programs can clear it"_s;
    return hint;
}

} // namespace stopline::replay
