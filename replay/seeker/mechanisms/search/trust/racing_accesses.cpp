#include "replay/seeker/mechanisms/search/trust/racing_accesses.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/trust/untraced_replay.h"
#include "tracelib/format/control/watch_file.h"
#include "tracelib/format/logs/window_log.h"

#include <filesystem>

namespace stopline::seek {

using namespace std::chrono_literals;

namespace {

std::string memoryOfGroup(std::uint32_t group) {
    switch (group) {
    case trace::kSharedWindows:
        return "a part of a shared window that another rank changes meanwhile; a replay does not repeat that "
               "race";
    case trace::kExposedWindows:
        return "a part of its window before the end of the epoch in which another rank writes it; that data "
               "may have arrived earlier in the live run";
    default:
        return "the buffer of a pending request, whose data may have arrived earlier in the live run";
    }
}

} // namespace

class RacingAccesses::WatchFile {
  public:
    static constexpr std::uint32_t kWatches = 1 << 16;
    struct Contents {
        trace::WatchHeader header;
        trace::WatchAnchor anchor;
        trace::WatchGroup groups[trace::kRaceGroups];
        trace::Watch watches[kWatches];
    };

    WatchFile() {
        if (!m_block.valid()) {
            throw SearchError("has no memory for a replay");
        }
        trace::WatchHeader& header = m_block->header;
        header.version = trace::WatchHeader::kVersion;
        header.anchorCount = 1;
        header.groupCount = trace::kRaceGroups;
        header.watchCount = kWatches;
        m_block->anchor.event = UINT64_MAX; // it stays at address 0
    }
    /// Between the two passes. False if there is nothing to watch.
    bool keep(std::uint32_t count) {
        m_block->header.watchCount = count = std::min(count, kWatches);
        std::ranges::sort(std::span(m_block->watches, count), {}, &trace::Watch::from);
        return count != 0 && ::ftruncate(descriptor(), off_t(m_block->header.fileBytes())) == 0;
    }
    [[nodiscard]] int descriptor() const { return m_block.descriptor(); }
    [[nodiscard]] bool hasHit() const { return std::atomic_ref(m_block->header.hitCount).load() != 0; }
    [[nodiscard]] const Contents& contents() const { return *m_block; }

  private:
    process::SharedBlock<Contents> m_block{"stopline-watches"};
};

std::optional<trust::Doubt> RacingAccesses::within(const trust::Report& replays) {
    const std::vector<Root>& roots = m_search.replays().roots();
    std::uint64_t unsearchedFrom = UINT64_MAX;
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= replays.lastSegment; ++i) {
        const bool isLast = i + 1 == roots.size();
        const std::uint64_t lastCall = isLast ? m_inquiry.context.end.calls : roots[i + 1].firstSegment;
        if (!isLast && lastCall <= replays.firstSegment) {
            continue;
        }
        Searched& searched = m_searched[roots[i].firstSegment];
        if (!searched.found && searched.lastCall < lastCall) {
            searched = search(roots[i], lastCall);
        }
        if (searched.found && searched.found->event <= replays.lastEvent) {
            return searched.found;
        }
        unsearchedFrom = std::min(unsearchedFrom, searched.unsearchedFrom);
    }
    if (unsearchedFrom < replays.lastEvent) {
        m_inquiry.trust.markUnsearched(
            "was not fully searched for early reads of incoming data after event " +
            std::to_string(unsearchedFrom) + " (`stopline check --deep` searches a whole run)");
    }
    return std::nullopt;
}

RacingAccesses::Searched RacingAccesses::search(const Root& root, std::uint64_t lastCall) {
    Searched searched{.lastCall = lastCall};
    std::uint64_t lastEvent = 0;
    std::uint64_t sampled = 0;
    bool hasWindows = false;
    CallLog(m_inquiry, m_search.replays()).find(root, [&](const trace::CallRecord& record) {
        trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
            const bool races = effect.kind == trace::EffectKind::RacingChanges;
            const bool isUnwatched =
                effect.kind == trace::EffectKind::Unwatched && effect.base != trace::kAbandonedBuffer;
            hasWindows = hasWindows || races;
            lastEvent = races || isUnwatched ? record.event : lastEvent;
            if (isUnwatched && effect.base < trace::kRegionBases && ++sampled == trace::kMostUnwatched) {
                searched.unsearchedFrom = record.event;
            }
        });
        return record.call >= lastCall;
    });
    if (lastEvent == 0) {
        return searched;
    }
    if (m_allowance <= 0s) {
        searched.unsearchedFrom = root.info.event;
        return searched;
    }
    // Most programs with many messages have unwatched buffers, and their searches must stay quick.
    const Duration most = hasWindows ? 1500ms : 150ms;
    WatchFile file;
    const Pass listing = replay(root, trace::RacePass::ListChanges, file, lastEvent, most);
    std::uint64_t reached = listing.reachedEvent;
    if (file.keep(listing.listed)) {
        const Pass watching = replay(root, trace::RacePass::WatchAccesses, file, lastEvent, 2 * most);
        reached = std::min(reached, watching.reachedEvent);
    }
    if (file.hasHit()) {
        searched.found = describe(file, root.slot->pid.load());
    } else if (reached + 1 < lastEvent) {
        searched.unsearchedFrom = std::min(searched.unsearchedFrom, std::max(reached, root.info.event));
    }
    return searched;
}

RacingAccesses::Pass RacingAccesses::replay(const Root& root, trace::RacePass pass, const WatchFile& file,
                                            std::uint64_t lastEvent, Duration most) {
    const UntracedReplay process(m_inquiry, lastEvent);
    process->trust.racePass = pass;
    process->trust.watchDescriptor = file.descriptor();
    m_allowance -= process.run(root, most, [&file] { return file.hasHit(); });
    STOPLINE_LOG("race pass ", pass, " has ended at event ", process->header.eventCount.load());
    return {.listed = process->trust.listed.load(), .reachedEvent = process->header.eventCount.load()};
}

trust::Doubt RacingAccesses::describe(const WatchFile& file, int checkpoint) const {
    const trace::WatchHeader& header = file.contents().header;
    const trace::WatchHit& hit = header.hits[0];
    const std::uint32_t group = file.contents().watches[hit.watch % header.watchCount].group;
    trust::Doubt doubt{trust::Sign::RacingAccess, (hit.store ? "writes " : "reads ") + memoryOfGroup(group),
                       hit.event};
    const std::vector<process::Mapping> maps = process::mapsOf(checkpoint);
    for (const trace::WatchHit::Frame& frame :
         std::span(hit.frames, std::min<std::size_t>(hit.frameCount, std::size(hit.frames)))) {
        const char* path = header.modules[frame.module % trace::WatchHeader::kMostModules];
        for (const process::Mapping& one : maps) {
            const Address site = one.begin + frame.offset - one.offset;
            if (std::error_code ignored; one.executable && site > one.begin && site <= one.end &&
                                         std::filesystem::equivalent(one.path, path, ignored) &&
                                         m_search.image().functionAt(site - 1) != nullptr) {
                doubt.site = site;
                return doubt;
            }
        }
    }
    return doubt;
}

} // namespace stopline::seek
