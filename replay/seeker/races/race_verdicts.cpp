#include "replay/seeker/races/race_verdicts.h"

namespace stopline::races {

namespace {

using Pattern = memory::Race::Pattern;

Verdict verdictOf(const Conflict& conflict, const SiteTable& sites) {
    const Access& write = conflict.earlier.writes ? conflict.earlier : conflict.later;
    const Access& other = conflict.earlier.writes ? conflict.later : conflict.earlier;
    return {{{{write, sites[write.site]}, {other, sites[other.site]}}}, conflict};
}

bool mayBeFlag(const Verdict& verdict) {
    const Site& store = verdict.sides[0].site;
    const Site& load = verdict.sides[1].site;
    const auto isWord = [](const Site& site) {
        return site.facts.bytes != 0 && site.facts.bytes <= sizeof(Address);
    };
    if (load.facts.writes || !isWord(load) || !isWord(store) || verdict.conflict.teamSize) {
        return false;
    }
    // A variable of type _Atomic is read like any other one.
    const bool isOpenMp = store.mark >= LineMark::Directive && store.mark <= LineMark::OpenMpAtomic;
    return (store.isAtomic && !isOpenMp) ||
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
    return !first.facts.reads                    ? Pattern::Temporary
           : std::ranges::any_of(group, updates) ? Pattern::Accumulator
                                                 : Pattern::Other;
}

} // namespace

Verdicts judgeConflicts(std::span<const Conflict> conflicts, const SiteTable& sites) {
    Verdicts result;
    std::vector<std::vector<Verdict>> groups;
    std::map<std::pair<Address, Address>, std::size_t> groupAt;
    std::set<SiteId> contested; // stores that race with stores
    for (const Conflict& conflict : conflicts) {
        Verdict verdict = verdictOf(conflict, sites);
        const auto& [store, other] = verdict.sides;
        const bool startsUpdate =
            store.site.isAtomic && !other.access.writes && sites.sharesLineWithLock(other.site);
        if (!conflict.isPossible() || startsUpdate) {
            continue;
        }
        if (other.access.writes) {
            contested.insert({store.access.site, other.access.site});
        }
        const auto [entry, isNew] = groupAt.try_emplace({conflict.address, conflict.region}, groups.size());
        (isNew ? groups.emplace_back() : groups[entry->second]).push_back(std::move(verdict));
    }
    std::set<std::set<decltype(Site::line)>> lines;
    for (const std::vector<Verdict>& group : groups) {
        Verdict best = std::ranges::max(group, {}, [](const Verdict& one) {
            return std::tuple(hasRead(one), !one.conflict.teamSize, isOnOneLine(one));
        });
        best.pattern = patternOf(group, sites);
        for (const Verdict& one : group) {
            const Verdict::Side& store = one.sides[0];
            // Several threads that run one store form a counter rather than a handshake.
            const bool isCounter = best.pattern == Pattern::Accumulator || best.pattern == Pattern::Temporary;
            if (mayBeFlag(one) && !(isCounter && contested.contains(store.access.site))) {
                result.flagInstructions.insert({store.site.facts.address, one.sides[1].site.facts.address});
                best = one;
                best.pattern = Pattern::Flag;
            }
        }
        for (const Verdict::Side& side : best.sides) {
            if (side.site.mark == LineMark::Unreadable) {
                result.unreadableFiles.insert(*side.site.line.first);
            }
        }
        if (lines.insert({best.sides[0].site.line, best.sides[1].site.line}).second ||
            best.pattern == Pattern::Flag) {
            (best.pattern == Pattern::Flag ? result.flags : result.races).push_back(std::move(best));
        }
    }
    return result;
}

} // namespace stopline::races
