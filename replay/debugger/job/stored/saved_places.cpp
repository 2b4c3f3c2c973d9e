#include "replay/debugger/job/stored/saved_places.h"

#include "replay/protocol/positional.h"

#pragma push_macro("slots") // Qt's keyword is a member of DataControl
#undef slots
#include "tracelib/format/control/checkpoint_control.h"
#pragma pop_macro("slots")

#include <algorithm>

namespace stopline::replay {

namespace {

// These structures are the stored format. They list their own members, so that those in memory may change.
constexpr std::uint64_t kPlacesVersion = 3;

struct StoredValue {
    int frame = 0;
    std::string name;
    std::string value;

    auto fields() { return std::tie(frame, name, value); }
};

struct StoredCell {
    seek::Cell value;

    auto fields() { return std::tie(value.address, value.bytes); }
};

struct StoredHop {
    seek::Hop value;

    auto fields() {
        seek::Trigger& trigger = value.trigger;
        return std::tie(trigger.kind, trigger.address, trigger.size, trigger.instruction, value.count);
    }
};

struct StoredLineHop {
    seek::LineHop value;

    auto fields() { return std::tie(value.line, value.visits, value.fingerprint); }
};

struct StoredStop {
    seek::Stop at;
    std::vector<StoredValue> variables;
    std::vector<StoredCell> memory;
    std::vector<StoredLineHop> lines;

    auto fields() {
        return std::tie(at.pc, at.thread.pointer, at.thread.number, at.python.present, at.python.event,
                        at.python.calls, lines, at.first, at.sp, memory, at.unanswered, at.watched,
                        at.faulted, at.condition, at.ordinal, at.counted, at.depth, variables, at.line,
                        at.anyThread, at.besideCall, at.inCall);
    }
};

struct StoredTarget {
    std::uint64_t event = 0;
    bool inside = false;
    std::uint64_t why = 0;
    std::uint64_t stop = 0;
    bool alone = false;
    std::uint64_t kind = 0;
    bool holdsInImages = false;
    std::uint64_t calls = 0;
    std::vector<StoredHop> hops = {};
    std::uint64_t covered = 0;
    std::vector<StoredStop> stops = {};

    auto fields() {
        return std::tie(event, inside, why, stop, alone, kind, holdsInImages, calls, hops, covered, stops);
    }
};

struct StoredBookmark {
    std::string name;
    std::string note;
    int shown = 0;
    std::string where;
    std::vector<StoredTarget> targets;

    auto fields() { return std::tie(name, note, shown, where, targets); }
};

struct StoredPlaces {
    std::uint64_t version = kPlacesVersion;
    std::vector<StoredTarget> present;
    std::vector<StoredBookmark> bookmarks;

    auto fields() { return std::tie(version, present, bookmarks); }
};

/// Version 2. The lineages are those of all hops, in the order of hopsOf().
struct StoredPlacesWithLineages {
    StoredPlaces places;
    std::vector<std::uint64_t> lineages;

    auto fields() { return std::tie(places, lineages); }
};

struct StoredOutputRun {
    OutputRun value;
    auto fields() { return std::tie(value.rank, value.bytes); }
};

/// Version 3. The last `links` bookmarks are the chain.
struct StoredPlacesWithChain {
    StoredPlacesWithLineages base;
    std::uint64_t links = 0;
    std::vector<StoredOutputRun> outputOrder = {};
    auto fields() { return std::tie(base, links, outputOrder); }
};

std::vector<seek::Hop*> hopsOf(StoredPlaces& places) {
    std::vector<seek::Hop*> hops;
    const auto add = [&hops](std::vector<StoredTarget>& targets) {
        for (StoredTarget& target : targets) {
            for (StoredHop& hop : target.hops) {
                hops.push_back(&hop.value);
            }
        }
    };
    add(places.present);
    for (StoredBookmark& one : places.bookmarks) {
        add(one.targets);
    }
    return hops;
}

std::optional<StoredPlacesWithChain> decodeAnyVersion(std::string_view bytes) {
    std::optional<StoredPlacesWithChain> stored(std::in_place);
    if (!positional::take(bytes, stored->base.places)) {
        return std::nullopt;
    }
    const std::uint64_t version = stored->base.places.version;
    bool isSound = version >= 1 && version <= kPlacesVersion;
    if (version >= 2) {
        isSound = isSound && positional::take(bytes, stored->base.lineages);
    }
    if (version >= 3) {
        isSound =
            isSound && positional::take(bytes, stored->links) && positional::take(bytes, stored->outputOrder);
    }
    if (!isSound || !bytes.empty()) {
        return std::nullopt;
    }
    if (version == 1) {
        return stored;
    }
    const std::vector<seek::Hop*> hops = hopsOf(stored->base.places);
    if (hops.size() != stored->base.lineages.size() || stored->links > stored->base.places.bookmarks.size()) {
        return std::nullopt;
    }
    for (std::size_t i = 0; i < hops.size(); ++i) {
        hops[i]->trigger.lineage = stored->base.lineages[i];
    }
    return stored;
}

template <typename To, typename From>
std::vector<To> converted(const std::vector<From>& from) {
    std::vector<To> to;
    std::ranges::transform(from, std::back_inserter(to), [](const From& one) { return To{one}; });
    return to;
}

StoredStop storedStop(const seek::Stop& stop) {
    StoredStop stored{
        stop, {}, converted<StoredCell>(stop.cells), converted<StoredLineHop>(stop.python.hops)};
    for (const auto& [variable, value] : stop.values) {
        stored.variables.push_back({variable.first, variable.second, value});
    }
    return stored;
}

std::vector<StoredTarget> storedTargets(const std::vector<Target>& targets, int job) {
    std::vector<StoredTarget> all;
    for (const Target& target : targets) {
        const Mark& mark = target.mark;
        StoredTarget& stored =
            all.emplace_back(StoredTarget{target.place.event.value(), target.place.inside,
                                          std::uint64_t(target.why), target.stop, target.alone});
        if (mark.build != 0 || mark.kind == Mark::Kind::Exit) { // the last event stands for these
            stored.why = std::uint64_t(StopWhy::Stopline);
            continue;
        }
        stored.kind = std::uint64_t(mark.kind);
        stored.holdsInImages = mark.job == kSavedJob || (mark.job != 0 && mark.job == job);
        if (stored.holdsInImages) {
            stored.calls = mark.calls;
            stored.hops = converted<StoredHop>(mark.hops);
            stored.covered = mark.covered;
        }
        std::ranges::transform(mark.stops, std::back_inserter(stored.stops), storedStop);
    }
    return all;
}

seek::Stop loadedStop(const StoredStop& stored) {
    seek::Stop stop = stored.at;
    std::ranges::transform(stored.memory, std::back_inserter(stop.cells), &StoredCell::value);
    std::ranges::transform(stored.lines, std::back_inserter(stop.python.hops), &StoredLineHop::value);
    for (const StoredValue& one : stored.variables) {
        stop.values[{one.frame, one.name}] = one.value;
    }
    return stop;
}

bool isSoundTarget(const StoredTarget& stored) {
    const auto isSoundHop = [](const StoredHop& hop) {
        return hop.value.trigger.kind <= seek::Trigger::Kind::Store;
    };
    const bool needsStop = stored.kind == std::uint64_t(Mark::Kind::Code) ||
                           stored.kind == std::uint64_t(Mark::Kind::Signal) ||
                           stored.kind == std::uint64_t(Mark::Kind::Abort);
    return stored.kind <= std::uint64_t(Mark::Kind::Start) &&
           stored.why <= std::uint64_t(StopWhy::Departure) && stored.covered <= stored.stops.size() &&
           std::ranges::all_of(stored.hops, isSoundHop) && (!needsStop || !stored.stops.empty()) &&
           (stored.kind != std::uint64_t(Mark::Kind::Code) || stored.stops.back().at.pc != 0);
}

/// Equal stops get equal numbers.
std::vector<Target> loadedTargets(const std::vector<StoredTarget>& all,
                                  std::map<std::uint64_t, quint64>& numbers) {
    std::vector<Target> targets;
    for (const StoredTarget& stored : all) {
        Target& target = targets.emplace_back();
        target.place = {EventIndex(stored.event), stored.inside};
        target.why = StopWhy(stored.why);
        target.stop = stored.stop == 0 ? 0 : numbers.try_emplace(stored.stop, newStopNumber()).first->second;
        target.alone = stored.alone;
        target.mark.kind = Mark::Kind(stored.kind);
        target.mark.job = stored.holdsInImages ? kSavedJob : 0;
        target.mark.calls = stored.calls;
        std::ranges::transform(stored.hops, std::back_inserter(target.mark.hops), &StoredHop::value);
        target.mark.covered = stored.covered;
        for (const StoredStop& stop : stored.stops) {
            target.mark.stops.emplace_back(loadedStop(stop));
        }
    }
    return targets;
}

} // namespace

std::string encodePlaces(const SavedPlaces& places, int job) {
    StoredPlaces stored;
    stored.present = storedTargets(places.present, job);
    std::vector<UserBookmark> all = places.bookmarks;
    all.insert(all.end(), places.chain.begin(), places.chain.end());
    for (const UserBookmark& one : all) {
        stored.bookmarks.push_back({one.name.toStdString(), one.note.toStdString(), one.shown.value(),
                                    one.where.toStdString(), storedTargets(one.targets, job)});
    }
    std::vector<std::uint64_t> lineages;
    for (const seek::Hop* hop : hopsOf(stored)) {
        lineages.push_back(hop->trigger.lineage);
    }
    return positional::encode(StoredPlacesWithChain{{std::move(stored), std::move(lineages)},
                                                    places.chain.size(),
                                                    converted<StoredOutputRun>(places.outputOrder)});
}

std::optional<SavedPlaces> decodePlaces(std::string_view bytes, int ranks) {
    const std::optional<StoredPlacesWithChain> whole = decodeAnyVersion(bytes);
    const StoredPlaces* stored = whole ? &whole->base.places : nullptr;
    const auto fit = [ranks](const std::vector<StoredTarget>& targets) {
        return std::ssize(targets) <= ranks && std::ranges::all_of(targets, isSoundTarget);
    };
    if (stored == nullptr || !fit(stored->present)) {
        return std::nullopt;
    }
    std::map<std::uint64_t, quint64> numbers;
    SavedPlaces places{loadedTargets(stored->present, numbers), {}};
    for (const StoredBookmark& one : stored->bookmarks) {
        if (!fit(one.targets) || one.shown < 0 || one.shown >= std::ssize(one.targets)) {
            return std::nullopt;
        }
        const bool isLink = places.bookmarks.size() + whole->links == stored->bookmarks.size();
        (isLink ? places.chain : places.bookmarks)
            .push_back({QString::fromStdString(one.name), QString::fromStdString(one.note), RankId(one.shown),
                        QString::fromStdString(one.where), loadedTargets(one.targets, numbers)});
    }
    std::ranges::transform(whole->outputOrder, std::back_inserter(places.outputOrder),
                           &StoredOutputRun::value);
    return places;
}

bool hopsHoldIn(const Mark& mark, const std::vector<trace::CheckpointInfo>& images) {
    std::uint64_t lineage = 0; // as in Replays::refresh()
    for (const trace::CheckpointInfo& one : images) {
        const std::uint64_t first =
            one.position.calls + (one.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
        if (trace::isHistory(one) && one.kind != trace::CheckpointKind::AtStop && first <= mark.calls) {
            lineage = std::max(lineage, first + 1);
        }
    }
    return std::ranges::all_of(mark.hops, [lineage](const seek::Hop& hop) {
        return hop.trigger.lineage == 0 || hop.trigger.lineage == lineage;
    });
}

} // namespace stopline::replay
