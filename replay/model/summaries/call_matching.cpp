#include "replay/model/summaries/call_matching.h"

#include <algorithm>
#include <vector>

namespace stopline::replay {

namespace {

/// By site. The collective at the start is not counted.
std::vector<bool> steadySites(SiteSequence own, SiteSequence other, bool complete) {
    constexpr std::size_t kCallsPerLag = 8; // ranks that still run are never exactly level
    const std::size_t sites = std::max(std::ranges::max(own), std::ranges::max(other)) + std::size_t{1};
    std::vector<std::pair<std::size_t, std::size_t>> counts(sites);
    for (const std::uint32_t site : own.subspan(1)) {
        ++counts[site].first;
    }
    for (const std::uint32_t site : other.subspan(1)) {
        ++counts[site].second;
    }
    std::vector<bool> steady(sites);
    for (std::size_t site = 0; site < sites; ++site) {
        const auto [fewer, more] = std::minmax(counts[site].first, counts[site].second);
        steady[site] = complete ? fewer > 0 && fewer == more
                                : fewer >= kCallsPerLag && more - fewer <= fewer / kCallsPerLag;
    }
    return steady;
}

std::size_t countSite(SiteSequence calls, std::size_t from, std::size_t end, std::uint32_t site) {
    return std::size_t(std::ranges::count(calls.subspan(from, end - from), site));
}

/// The index of occurrence `number`, from 1, after `from`; the size if there are fewer.
std::size_t findSite(SiteSequence calls, std::size_t from, std::uint32_t site, std::size_t number) {
    for (std::size_t i = from + 1; i < calls.size(); ++i) {
        if (calls[i] == site && --number == 0) {
            return i;
        }
    }
    return calls.size();
}

} // namespace

CallMatch matchCall(SiteSequence own, std::size_t call, SiteSequence other, bool complete) {
    const std::size_t common = std::min(own.size(), other.size());
    const bool alike = (!complete || own.size() == other.size()) &&
                       std::ranges::equal(own.subspan(1, common - 1), other.subspan(1, common - 1));
    if (call == 0 || alike) {
        return {call, true, call, call, call};
    }
    const std::vector<bool> steady = steadySites(own, other, complete);
    const auto nextSteady = [&steady](SiteSequence calls, std::size_t from) {
        const auto found = std::ranges::find_if(calls.subspan(from + 1),
                                                [&steady](std::uint32_t site) { return steady[site]; });
        return std::size_t(found - calls.begin());
    };
    std::size_t anchor = call;
    while (anchor > 0 && !steady[own[anchor]]) {
        --anchor;
    }
    const std::size_t first =
        anchor == 0 ? 0 : findSite(other, 0, own[anchor], countSite(own, 1, anchor + 1, own[anchor]));
    if (anchor == call || first == other.size()) {
        return {first, true, first, first, anchor};
    }
    const std::size_t last = nextSteady(other, first);
    const std::size_t theirs = countSite(other, first + 1, last, own[call]);
    if (theirs == 0) {
        return {first, false, first, last, anchor};
    }
    const std::size_t earlier = countSite(own, anchor + 1, call, own[call]);
    const std::size_t index =
        complete ? earlier * theirs / countSite(own, anchor + 1, nextSteady(own, anchor), own[call])
                 : std::min(earlier, theirs - 1);
    return {findSite(other, first, own[call], index + 1), true, first, last, anchor};
}

} // namespace stopline::replay
