#include "tracelib/preload/logs/data/change_list.h"

#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>

namespace stopline::preload {

constinit ChangeList changeList{};

namespace {

/// See markEarlyWrites().
bool isEarlyWrite(const Effect& written, std::span<const std::byte> effects) {
    if (written.kind != EffectKind::WindowWritten ||
        written.base - trace::kRegionBases >= dataLog.windows.slots().size()) {
        return false;
    }
    bool isMarked = false;
    trace::forEachEffect(effects, [&](const Effect& mark) {
        isMarked = isMarked || (mark.kind == EffectKind::Unwatched && mark.base == written.base &&
                                mark.offset == written.offset);
    });
    return isMarked;
}

} // namespace

void ChangeList::note(const LoggedCall& call, std::span<const std::byte> effects,
                      std::span<const std::byte> contents) {
    constexpr std::uint32_t kWatchesPerEffect = 64;
    const Effect* endOfRacing = nullptr;
    trace::forEachEffect(effects, [&](const Effect& effect) {
        endOfRacing = effect.kind == EffectKind::RacingChanges ? &effect : endOfRacing;
    });
    const Effect* unwatched = nullptr;
    trace::forEachEffect(effects, [&](const Effect& effect) {
        unwatched = effect.kind == EffectKind::Unwatched ? &effect : unwatched;
        const bool races =
            effect.kind == EffectKind::WindowChanged && endOfRacing != nullptr && &effect < endOfRacing;
        const bool isLate = (effect.kind == EffectKind::Received || effect.kind == EffectKind::Produced) &&
                            unwatched != nullptr && unwatched->base == effect.base;
        const bool isEarly = unwatched != nullptr && isEarlyWrite(effect, effects);
        if (!(races || isLate || isEarly) || effect.value > contents.size() ||
            trace::payloadOf(effect).position > contents.size() - effect.value) {
            return;
        }
        const std::byte* logged = contents.data() + trace::payloadOf(effect).position;
        m_left = kWatchesPerEffect;
        if (races) {
            noteWindow(effect, logged);
        } else if (isLate) {
            noteBuffer(trace::kPendingBuffers, effect, dataLog.state.base(call, effect.base), logged,
                       unwatched->value);
        } else {
            noteBuffer(trace::kExposedWindows, effect,
                       toWord(dataLog.windows.slots()[effect.base - trace::kRegionBases].address), logged,
                       dataLog.state.event);
        }
    });
}

/// The replay has made the rank's own stores, so the bytes that differ are those of its peers. An equal word
/// between them may belong to this rank.
void ChangeList::noteWindow(const Effect& effect, const std::byte* logged) {

    const std::size_t slot = effect.base - trace::kRegionBases;
    if (slot >= dataLog.windows.slots().size() || effect.runs != 0) {
        return;
    }
    const auto* own =
        fromWord<const std::byte*>(toWord(dataLog.windows.slots()[slot].address) + effect.offset);
    const std::uint64_t word = dataLog.windows.slots()[slot].unit % 8 == 0 ? 8 : 4;
    for (std::uint64_t at = 0; at < effect.value && m_left != 0; ++at) {
        if (own[at] == logged[at]) {
            continue;
        }
        const std::uint64_t first = at;
        for (std::uint64_t next = at; next < effect.value && next / word <= at / word + 1; ++next) {
            at = own[next] != logged[next] ? next : at;
        }
        add(trace::kSharedWindows, {toWord(own + first), toWord(at + 1 - first)}, dataLog.state.event);
    }
}

/// Blocks at equal distances share a watch.
void ChangeList::noteBuffer(trace::RaceGroup group, const Effect& effect, Word start, const std::byte* logged,
                            std::uint64_t since) {
    trace::Region blocks;
    bool differs = false;
    const auto flush = [&] {
        if (std::exchange(differs, false)) {
            add(group, blocks, since);
        }
    };
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t bytes) {
        const Word own = dataLog.addresses.locate(start, offset);
        if (toWord(bytes) == blocks.bytes &&
            (blocks.count == 1 ? own >= blocks.end() : own == blocks.block(blocks.count))) {
            blocks.stride = (own - blocks.begin) / blocks.count++;
        } else {
            flush();
            blocks = {own, toWord(bytes)};
        }
        differs = differs || std::memcmp(fromWord<const void*>(own), logged, bytes) != 0;
        logged += bytes;
    });
    flush();
}

void ChangeList::add(trace::RaceGroup group, const trace::Region& region, std::uint64_t since) {
    std::atomic<std::uint32_t>& listed = dataLog.replayer.trust().listed;
    if (listed == m_watches.size()) {
        dataLog.replayer.end(trace::PastEnd::Present, "has listed enough changes");
    }
    if (region.bytes != 0 && m_left != 0) {
        --m_left;
        m_watches[listed] = {since, dataLog.state.event + 1, 0, group, true, region};
        ++listed;
    }
}

} // namespace stopline::preload
