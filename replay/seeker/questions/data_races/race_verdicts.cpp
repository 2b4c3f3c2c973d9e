#include "replay/seeker/questions/data_races/race_verdicts.h"

#include <utility>

namespace stopline::races {

namespace {

using Pattern = memory::Race::Pattern;

Verdict verdictOf(const Conflict& conflict, const SiteTable& sites) {
    const Access& write = conflict.earlier.writes ? conflict.earlier : conflict.later;
    const Access& other = conflict.earlier.writes ? conflict.later : conflict.earlier;
    return {{{{write, sites[write.site]}, {other, sites[other.site]}}}, conflict};
}

bool isAtomicOutsideOpenMp(const Site& site) {
    return site.isAtomic && (site.mark < LineMark::Directive || site.mark == LineMark::Atomic);
}

bool releasesSpinLock(const Site& store, const Site& exchange) {
    return !store.facts.reads && exchange.facts.isLocked && !exchange.facts.ignoresResult &&
           !exchange.facts.updatesFloat && isAtomicOutsideOpenMp(exchange);
}

/// Optimised code can give the first load of a reduction the line of the loop before it.
bool precedesReduction(const Site& load, const Site& exchange) {
    constexpr Address kNear = 48;
    return exchange.facts.isLocked && exchange.mark == LineMark::Directive &&
           exchange.facts.address - load.facts.address < kNear;
}

bool mayBeFlag(const Verdict& verdict) {
    const Site& store = verdict.sides[0].site;
    const Site& load = verdict.sides[1].site;
    const auto isWord = [](const Site& site) {
        return site.facts.bytes != 0 && site.facts.bytes <= sizeof(Address);
    };
    if (!isWord(load) || !isWord(store) || verdict.conflict.teamSize) {
        return false;
    }
    if (load.facts.writes) {
        return releasesSpinLock(store, load) || releasesSpinLock(load, store);
    }
    // A variable of type _Atomic is read like any other one.
    return isAtomicOutsideOpenMp(store) ||
           (load.facts.isTested && verdict.conflict.isScalar &&
            (load.mark == LineMark::Polls || load.mark == LineMark::Unreadable));
}

bool isOnOneLine(const Verdict& verdict) {
    return verdict.sides[0].site.line == verdict.sides[1].site.line;
}

bool hasRead(const Verdict& verdict) {
    return verdict.sides[0].site.facts.reads || verdict.sides[1].site.facts.reads;
}

/// `group` has the races at one address. The first one has the first access of the thread that came second.
Pattern patternOf(const std::vector<Verdict>& group, const SiteTable& sites) {
    if (std::ranges::none_of(group, hasRead)) {
        return group.size() == 1 || std::ranges::all_of(group, isOnOneLine) ? Pattern::EqualStores
                                                                            : Pattern::Other;
    }
    const Site& first = sites[group.front().conflict.later.site];
    const auto isCommonStore = [](const Verdict& one) {
        return one.sides[1].access.writes && isOnOneLine(one);
    };
    const auto updates = [&](const Verdict& one) {
        return isCommonStore(one) && one.sides[0].site.line == first.line;
    };
    if (group.front().conflict.region == 0 || std::ranges::none_of(group, isCommonStore)) {
        return Pattern::Other;
    }
    if (!first.facts.reads) {
        return Pattern::Temporary;
    }
    return std::ranges::any_of(group, updates) ? Pattern::Accumulator : Pattern::Other;
}

/// Optimised code reads only some of the elements that a line stores.
void dropImpliedStores(std::vector<Verdict>& races) {
    std::set<decltype(Site::line)> read;
    for (const Verdict& one : races) {
        if (hasRead(one)) {
            read.insert(one.sides[0].site.line);
        }
    }
    std::erase_if(races, [&](const Verdict& one) {
        return !hasRead(one) && isOnOneLine(one) && read.contains(one.sides[0].site.line);
    });
}

/// Two updates tell more than an update and a test.
Verdict clearestOf(const std::vector<Verdict>& group) {
    std::set<decltype(Site::line)> writing;
    for (const Verdict& one : group) {
        writing.insert({one.sides[0].site.line, one.sides[one.sides[1].access.writes ? 1 : 0].site.line});
    }
    return std::ranges::max(group, {}, [&writing](const Verdict& one) {
        return std::tuple(hasRead(one), !one.conflict.teamSize, isOnOneLine(one),
                          writing.contains(one.sides[1].site.line));
    });
}

void addFurtherLines(Verdict& best, const std::vector<Verdict>& group) {
    constexpr std::size_t kMostLines = 4;
    std::set lines{best.sides[0].site.line, best.sides[1].site.line};
    for (const bool writes : {true, false}) {
        for (const Verdict& one : group) {
            for (const Verdict::Side& side : one.sides) {
                if (side.access.writes == writes && best.further.size() < kMostLines &&
                    lines.insert(side.site.line).second) {
                    best.further.push_back(side);
                }
            }
        }
    }
}

/// Optimised code stores neighbouring scalars as one vector.
void splitVectors(std::vector<Verdict>& races) {
    for (const Verdict& one : std::exchange(races, {})) {
        const translation::InstructionFacts& store = one.sides[0].site.facts;
        const bool isSplit = one.conflict.isScalar && !hasRead(one) && store.bytes > sizeof(Address) &&
                             store.address == one.sides[1].site.facts.address;
        for (std::size_t lane = 0; lane < (isSplit ? store.bytes / sizeof(Address) : 1); ++lane) {
            races.push_back(one);
            races.back().further.resize(lane == 0 ? one.further.size() : 0);
            races.back().conflict.address += lane * sizeof(Address);
            races.back().lane = isSplit ? std::optional(lane) : std::nullopt;
        }
    }
}

} // namespace

Verdicts judgeConflicts(std::span<const Conflict> conflicts, const SiteTable& sites) {
    Verdicts result;
    std::vector<std::vector<Verdict>> groups;
    std::map<std::pair<Address, Address>, std::size_t> groupAt;

    for (const Conflict& conflict : conflicts) {
        Verdict verdict = verdictOf(conflict, sites);
        const auto& [store, other] = verdict.sides;
        const bool startsUpdate =
            store.site.isAtomic && !other.access.writes &&
            (sites.sharesLineWithLock(other.site) || precedesReduction(other.site, store.site));
        if (!conflict.isPossible() || startsUpdate || sites.program().isPreloadedData(conflict.address)) {
            continue;
        }

        const auto [entry, isNew] = groupAt.try_emplace({conflict.address, conflict.region}, groups.size());
        (isNew ? groups.emplace_back() : groups[entry->second]).push_back(std::move(verdict));
    }
    std::set<std::tuple<decltype(Site::line), bool, Address>> lines;
    for (const std::vector<Verdict>& group : groups) {
        Verdict best = clearestOf(group);
        best.pattern = patternOf(group, sites);
        addFurtherLines(best, group);
        // A loop's condition also tests a counter that the threads should not share.
        const bool isCounter = std::ranges::any_of(group, [](const Verdict& one) {
            return isOnOneLine(one) && hasRead(one) && !one.sides[0].site.isAtomic;
        });
        for (const Verdict& one : group) {
            if (!isCounter && mayBeFlag(one)) {
                result.flagInstructions.insert(
                    {one.sides[0].site.facts.address, one.sides[1].site.facts.address});
                best = one;
                best.pattern = Pattern::Flag;
            }
        }
        for (const Verdict::Side& side : best.sides) {
            if (side.site.mark == LineMark::Unreadable) {
                result.unreadableFiles.insert(*side.site.line.first);
            }
        }
        // Optimised code stores all the scalars of a loop after its end, under one line.
        const Address scalar = best.conflict.isScalar && !hasRead(best) ? best.conflict.address : 0;
        if (lines.emplace(best.sides[0].site.line, hasRead(best), scalar).second ||
            best.pattern == Pattern::Flag) {
            (best.pattern == Pattern::Flag ? result.flags : result.races).push_back(std::move(best));
        }
    }
    dropImpliedStores(result.races);
    splitVectors(result.races);
    return result;
}

} // namespace stopline::races
