#include "replay/seeker/mechanisms/search/trust/racing_accesses.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/debuginfo/process_maps.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/trust/untraced_replay.h"
#include "tracelib/format/control/watch_file.h"

#include <filesystem>

namespace stopline::seek {

using namespace std::chrono_literals;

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
    agent::SharedBlock<Contents> m_block{"stopline-watches"};
};

std::optional<trust::Doubt> RacingAccesses::within(const trust::Report& replays) {
    const std::vector<Root>& roots = m_search.replays().roots();
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= replays.lastSegment; ++i) {
        const bool isLast = i + 1 == roots.size();
        const std::uint64_t lastCall = isLast ? m_inquiry.context.end.calls : roots[i + 1].firstSegment;
        if (!isLast && lastCall <= replays.firstSegment) {
            continue;
        }
        Searched& searched = m_searched[roots[i].firstSegment];
        if (!searched.found && searched.lastCall < lastCall && m_allowance > 0s) {
            searched = {lastCall, after(roots[i], lastCall)};
        }
        if (searched.found && searched.found->event <= replays.lastEvent) {
            return searched.found;
        }
    }
    return std::nullopt;
}

std::optional<trust::Doubt> RacingAccesses::after(const Root& root, std::uint64_t lastCall) {
    std::uint64_t lastEvent = 0;
    bool hasWindows = false;
    CallLog(m_inquiry, m_search.replays()).find(root, [&](const trace::CallRecord& record) {
        trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
            const bool races = effect.kind == trace::EffectKind::RacingChanges;
            hasWindows = hasWindows || races;
            lastEvent = races || effect.kind == trace::EffectKind::Unwatched ? record.event : lastEvent;
        });
        return record.call >= lastCall;
    });
    if (lastEvent == 0) {
        return std::nullopt;
    }
    // Most programs with many messages have unwatched buffers, and their searches must stay quick.
    const Duration most = hasWindows ? 1500ms : 150ms;
    WatchFile file;
    if (file.keep(replay(root, trace::RacePass::ListChanges, file, lastEvent, most))) {
        replay(root, trace::RacePass::WatchAccesses, file, lastEvent, 2 * most);
    }
    return file.hasHit() ? std::optional(describe(file, root.slot->pid.load())) : std::nullopt;
}

std::uint32_t RacingAccesses::replay(const Root& root, trace::RacePass pass, const WatchFile& file,
                                     std::uint64_t lastEvent, Duration most) {
    const UntracedReplay process(m_inquiry, lastEvent);
    process->trust.racePass = pass;
    process->trust.watchDescriptor = file.descriptor();
    m_allowance -= process.run(root, most, [&file] { return file.hasHit(); });
    STOPLINE_LOG("race pass ", pass, " has ended at event ", process->header.eventCount.load());
    return process->trust.listed.load();
}

trust::Doubt RacingAccesses::describe(const WatchFile& file, int checkpoint) const {
    const trace::WatchHeader& header = file.contents().header;
    const trace::WatchHit& hit = header.hits[0];
    const bool isWindow =
        file.contents().watches[hit.watch % header.watchCount].group == trace::kSharedWindows;
    trust::Doubt doubt{
        trust::Sign::RacingAccess,
        std::string(hit.store ? "writes" : "reads") +
            (isWindow
                 ? " a part of a shared window that another rank changes meanwhile; a replay does not repeat "
                   "that race"
                 : " the buffer of a pending request, whose data may have arrived earlier in the live run"),
        hit.event};
    const std::vector<debuginfo::Mapping> maps = debuginfo::mapsOf(checkpoint);
    for (const trace::WatchHit::Frame& frame :
         std::span(hit.frames, std::min<std::size_t>(hit.frameCount, std::size(hit.frames)))) {
        const char* path = header.modules[frame.module % trace::WatchHeader::kMostModules];
        for (const debuginfo::Mapping& one : maps) {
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
