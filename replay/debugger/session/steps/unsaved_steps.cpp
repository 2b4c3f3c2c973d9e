#include "replay/debugger/session/steps/unsaved_steps.h"

#include "replay/model/summaries/call_reader.h"
#include "replay/model/summaries/loop_finder.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace stopline::replay {

namespace {

/// A call site by which iterations can be counted.
struct CountingSite {
    std::uint32_t perStep = 0;
    std::uint32_t firstCall = 0; ///< in the first complete iteration
    std::uint32_t before = 0;    ///< its calls before that iteration
};

using CountingSites = std::map<std::uint64_t, CountingSite>;

CountingSites sitesBetween(CallReader& reader, std::uint32_t first, std::uint32_t end) {
    CountingSites sites;
    for (std::uint32_t call = first; call < end; ++call) {
        ++sites.try_emplace(siteKey(reader.details(call)), CountingSite{.firstCall = call})
              .first->second.perStep;
    }
    return sites;
}

CountingSites steadySites(CallReader& reader, std::span<const std::uint32_t> known) {
    CountingSites steady = sitesBetween(reader, known[1], known[2]);
    for (std::size_t step = 2; step + 1 < known.size(); ++step) {
        const CountingSites sites = sitesBetween(reader, known[step], known[step + 1]);
        std::erase_if(steady, [&sites](const auto& one) {
            const auto same = sites.find(one.first);
            return same == sites.end() || same->second.perStep != one.second.perStep;
        });
    }
    for (std::uint32_t call = 0; call < known[1]; ++call) {
        if (const auto site = steady.find(siteKey(reader.details(call))); site != steady.end()) {
            ++site->second.before;
        }
    }
    return steady;
}

} // namespace

std::vector<std::uint32_t> startsOfAllSteps(const Timeline& timeline, RankId rank,
                                            std::span<const std::uint32_t> known,
                                            const std::function<bool(std::uint32_t call)>& isInLoop) {
    if (known.size() < 3) {
        return {};
    }
    CallReader reader(timeline, rank);
    const CountingSites sites = steadySites(reader, known);
    // Earlier steps may have skipped a call in the loop, and the setup may have made one in a subroutine.
    const auto best = std::ranges::min_element(sites, {}, [&isInLoop](const auto& one) {
        const CountingSite& site = one.second;
        const bool isOwn = isInLoop(site.firstCall);
        const std::int64_t steps = site.before / site.perStep;
        return std::tuple(!isOwn, site.before % site.perStep != 0, isOwn ? -steps : steps, site.firstCall);
    });
    if (best == sites.end()) {
        return {};
    }
    const CountingSite& site = best->second;
    const std::uint32_t offset = site.firstCall - known[1];
    std::vector<std::uint32_t> starts;
    std::vector<std::uint32_t> later;
    std::uint32_t seen = 0;
    std::uint32_t earliest = 0; // a step begins after the site's calls in the previous one
    const std::size_t endOfKnown = site.before + (known.size() - 1) * site.perStep;
    for (std::uint32_t call = 0; call < timeline.callCount(rank); ++call) {
        if (siteKey(reader.details(call)) != best->first) {
            continue;
        }
        const bool opensStep = seen % site.perStep == site.before % site.perStep;
        const std::uint32_t start = std::max(earliest, call - std::min(call, offset));
        if (opensStep && seen < site.before) {
            starts.push_back(start);
        } else if (opensStep && seen >= endOfKnown && start > known.back()) {
            later.push_back(start);
        }
        earliest = call + 1;
        ++seen;
    }
    if (starts.empty()) {
        starts.push_back(known.front());
    }
    starts.insert(starts.end(), known.begin() + 1, known.end());
    starts.insert(starts.end(), later.begin(), later.end());
    return starts;
}

bool usesEarlierSite(const Timeline& timeline, RankId rank, std::uint32_t first, std::uint32_t end,
                     std::uint32_t earlierEnd) {
    CallReader reader(timeline, rank);
    const CountingSites sites = sitesBetween(reader, first, end);
    for (std::uint32_t call = 0; call < earlierEnd; ++call) {
        if (sites.contains(siteKey(reader.details(call)))) {
            return true;
        }
    }
    return false;
}

} // namespace stopline::replay
