#include "replay/seeker/questions/origins/window_search.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/window_regions.h"

#include <algorithm>
#include <deque>
#include <utility>

namespace stopline::seek {

using trace::Effect;
using trace::EffectKind;
using trace::WindowRegion;

namespace {

/// Recorded times are approximate, so the peer's event can be off by this much.
constexpr std::uint64_t kEventSlack = 64;

BufferLayout layoutFrom(const Effect& effect, Address base) {
    const auto runs = trace::runsOf(effect);
    return {base + static_cast<Address>(effect.offset),
            effect.value,
            trace::payloadOf(effect).extent,
            {runs.begin(), runs.end()}};
}

std::span<const std::byte> effectsOfCall(const CallLog& log, const ReplayedCall& call) {
    const trace::CallRecord* record = log.record(call.entry().calls + 1);
    return record != nullptr ? trace::effectsOf(*record) : std::span<const std::byte>();
}

std::optional<Address> addressOfElement(const process::ProcessMemory& memory, const WindowElement& element) {
    for (const WindowRegion& region : windowRegionsOf(memory)) {
        const std::uint64_t offset = element.displacement * static_cast<std::uint64_t>(region.unit) +
                                     element.offset - region.firstOffset();
        if (region.window == element.window && region.member == element.member && offset < region.bytes) {
            return region.address + offset;
        }
    }
    return std::nullopt;
}

/// The element's offset in the data that a call writes to a window.
std::optional<std::uint64_t> writtenOffset(const trace::CallRecord& record, const WindowElement& element) {
    bool writes = false;
    std::optional<std::uint64_t> found;
    trace::forEachEffect(trace::effectsOf(record), [&](const Effect& effect) {
        writes = writes || effect.kind == EffectKind::Sent;
        if (writes && effect.kind == EffectKind::WindowTarget &&
            trace::payloadOf(effect).hash == element.window &&
            int(effect.base - trace::kRegionBases) == element.member) {
            found =
                layoutFrom(effect, trace::payloadOf(effect).position * element.unit).offsetOf(element.offset);
        }
    });
    return found;
}

} // namespace

std::optional<WindowElement> WindowSearch::changedBy(const ReplayedCall& call, Address address) const {
    const std::vector<WindowRegion> regions = windowRegionsOf(call.probe().memory());
    std::optional<WindowElement> found;
    const Effect* previous = nullptr;
    trace::forEachEffect(effectsOfCall(m_log, call), [&](const Effect& effect) {
        const Effect* writer =
            std::exchange(previous, effect.kind == EffectKind::WindowWriter ? &effect : nullptr);
        const std::size_t slot = effect.base - trace::kRegionBases;
        if (!trace::changesWindow(effect.kind) || slot >= regions.size() || regions[slot].window == 0) {
            return;
        }
        const WindowRegion& region = regions[slot];
        const auto offset = layoutFrom(effect, region.address).offsetOf(address);
        if (!offset) {
            return;
        }
        // The order of the writes of several origins is not logged.
        const bool isOnlyWriter = writer != nullptr && (!found || found->writer == int(writer->base));
        found = {region.window,
                 region.createdAt,
                 region.member,
                 0,
                 address - region.address + region.firstOffset(),
                 static_cast<std::uint64_t>(region.unit)};
        found->way = region.flavor == trace::WindowFlavor::Shared ? WindowElement::Way::Shared
                                                                  : WindowElement::Way::Written;
        if (isOnlyWriter) {
            found->writer = int(writer->base);
            found->sent = {writer->value, static_cast<std::uint64_t>(writer->offset) + *offset};
        }
    });
    return found;
}

std::optional<WindowElement> WindowSearch::fetchedBy(const ReplayedCall& call, std::uint64_t offset) const {
    std::optional<WindowElement> found;
    trace::forEachEffect(effectsOfCall(m_log, call), [&](const Effect& effect) {
        if (effect.kind != EffectKind::WindowTarget) {
            return;
        }
        const std::vector<WindowRegion> regions = windowRegionsOf(call.probe().memory());
        const trace::Payload& target = trace::payloadOf(effect);
        if (const auto own = std::ranges::find(regions, target.hash, &WindowRegion::window);
            own != regions.end()) {
            found = {own->window, own->createdAt, int(effect.base - trace::kRegionBases), target.position,
                     layoutFrom(effect, 0).addressOf(offset)};
        }
    });
    return found;
}

std::optional<std::pair<Mark, Address>> WindowSearch::findValue(const WindowElement& element,
                                                                const std::string& value) const {
    std::set<std::uint64_t> tried;
    for (std::uint64_t distance = 0; distance <= kEventSlack;
         distance += std::max<std::uint64_t>(distance / 2, 2)) {
        for (const std::uint64_t event :
             {element.event - std::min(element.event, distance), element.event + distance}) {
            if (event <= m_replays.roots().front().info.event) {
                continue;
            }
            const std::uint64_t call = m_log.callOfEvent(event);
            if (!tried.insert(call).second || call <= m_replays.roots().front().firstSegment) {
                continue;
            }
            const Mark segment{call - 1};
            for (const Mark& moment : {Mark::endOf(call - 1), segment}) {
                const auto probe = m_replays.reach(moment);
                if (const auto address = addressOfElement(probe->memory(), element);
                    address && probe->memory().read(*address, value.size()) == value) {
                    return std::pair(moment, *address);
                }
            }
        }
    }
    return std::nullopt;
}

std::optional<SentElement> WindowSearch::findWrite(const WindowElement& element,
                                                   const std::string& value) const {
    constexpr std::size_t kMostEarlier = 8;
    std::deque<SentElement> writes; // the earlier ones, nearest first, and then the later ones
    m_log.find(m_replays.roots().front(), [&](const trace::CallRecord& record) {
        if (const auto offset = writtenOffset(record, element); offset && record.event <= element.event) {
            writes.push_front({record.event - 1, *offset});
            writes.resize(std::min(writes.size(), kMostEarlier));
        } else if (offset) {
            writes.push_back({record.event - 1, *offset});
        }
        return record.event > element.event + kEventSlack;
    });
    for (const SentElement& write : writes) {
        const auto call = ReplayedCall::atEvent(m_replays, m_log, write.event);
        if (call.probe().memory().read(call.sentAddress(write), value.size()) == value ||
            (combinesWithWindow(call.facts().name) && write.event < element.event)) {
            return write;
        }
    }
    return std::nullopt;
}

} // namespace stopline::seek
