#include "tracelib/machine/detour.h"

#include "tracelib/machine/cycle_detour.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cstring>

namespace stopline::machine {

namespace {

constexpr std::intptr_t kPadPointerOffset = offsetof(DetourPad, self);

/// A jump that begins after some prefixes. The low bytes of its distance still lie in the instruction. With
/// kIndirect in place of their number, it takes its target from a pad in the lowest 4 GiB. That serves a
/// program at a fixed address, which has nothing below it.
class OverlappingJump {
  public:
    static constexpr std::size_t kIndirect = 4;

    OverlappingJump(std::intptr_t site, Code code, std::size_t prefixes)
        : m_length(instructionLength(code)), m_prefixes(prefixes),
          m_freeBytes(prefixes == kIndirect ? m_length - 3 : m_length - 1 - prefixes),
          m_end(site + static_cast<std::intptr_t>(m_length - m_freeBytes) + 4) {
        const Code rest = code.subspan(m_length);
        const auto* inMemory =
            reinterpret_cast<const std::uint8_t*>(site) + m_length; // NOLINT(performance-no-int-to-ptr)
        m_fits = rest.size() >= 4 - m_freeBytes;
        for (std::size_t i = 0, next = 0; m_fits && i < 4 - m_freeBytes; ++i) {
            const auto shift = static_cast<std::uint32_t>(8 * (m_freeBytes + i));
            const bool hasBreakpoint = i == next && inMemory[i] == kBreakpointOpcode;
            m_distance |= std::uint32_t{hasBreakpoint ? rest[i] : inMemory[i]} << shift;
            if (i == next) {
                m_startShifts[m_starts++] = shift;
                next += instructionLength(rest.subspan(i));
                // Another patch, or the removal of a breakpoint, would change the distance.
                m_fits = next > i && findCycleReading(rest.subspan(i, next - i)) != 0 &&
                         rest[i] != kBreakpointOpcode;
            }
        }
    }

    [[nodiscard]] bool leadsDown() const { return static_cast<std::int32_t>(m_distance) < 0; }

    [[nodiscard]] std::optional<Detour> plan(HasRoom hasRoom) const {
        constexpr std::uint32_t kMostTries = 512;
        const std::uint32_t choices = 1U << 8 * m_freeBytes;
        // Neighbouring jumps start at the same aligned place, and so share pages.
        const std::uint32_t aligned = -static_cast<std::uint32_t>(m_end);
        for (std::uint32_t i = 0; m_fits && i < kMostTries && i * Detour::kPadBytes < choices; ++i) {
            const auto low = static_cast<std::uint32_t>((aligned + i * Detour::kPadBytes) % choices);
            if (Detour detour; placePads(detour, m_distance | low, hasRoom)) {
                detour.patch = {0x67, 0xff, 0x25};
                if (m_prefixes != kIndirect) {
                    detour.patch.fill(0x3e); // a segment prefix has no effect
                    detour.patch[m_prefixes] = 0xe9;
                }
                std::memcpy(detour.patch.data() + m_length - m_freeBytes, &low, m_freeBytes);
                detour.patchBytes = m_length;
                return detour;
            }
        }
        return std::nullopt;
    }

  private:
    bool placePads(Detour& detour, std::uint32_t distance, HasRoom hasRoom) const {
        for (unsigned breakpoints = 0; breakpoints < 1U << m_starts; ++breakpoints) {
            std::uint32_t changed = distance;
            for (unsigned i = 0; i < m_starts; ++i) {
                if ((breakpoints >> i & 1) != 0) {
                    changed = (changed & ~(0xffU << m_startShifts[i])) | std::uint32_t{kBreakpointOpcode}
                                                                             << m_startShifts[i];
                }
            }
            const std::intptr_t target = m_end + static_cast<std::int32_t>(changed);
            const std::intptr_t place =
                m_prefixes == kIndirect ? (target & UINT32_MAX) - kPadPointerOffset : target;
            const auto overlaps = [place](std::intptr_t other) {
                return std::max(place, other) - std::min(place, other) < std::intptr_t{Detour::kPadBytes};
            };
            if (std::ranges::any_of(std::span(detour.padPlaces).first(detour.padCount), overlaps) ||
                !hasRoom(place)) {
                return false;
            }
            detour.padPlaces[detour.padCount++] = place;
        }
        return true;
    }

    std::size_t m_length;
    std::size_t m_prefixes;
    std::size_t m_freeBytes;
    std::intptr_t m_end;
    std::uint32_t m_distance = 0;
    std::uint32_t m_startShifts[4] = {}; ///< of the bytes at which later instructions start
    unsigned m_starts = 0;
    bool m_fits = false;
};

} // namespace

/// A pad above a program would stand in the way of its heap, so a jump down comes first.
std::optional<Detour> planShortDetour(std::intptr_t site, Code original, HasRoom hasRoom, bool sparesHeap) {
    const std::size_t length = instructionLength(original);
    std::optional<Detour> detour;
    for (const bool down : {true, false}) {
        for (std::size_t prefixes = 0; prefixes < length && !detour; ++prefixes) {
            if (const OverlappingJump jump(site, original, prefixes); jump.leadsDown() == down) {
                detour = jump.plan(hasRoom);
            }
        }
        if (!detour && length >= 3 && down == sparesHeap) {
            detour = OverlappingJump(site, original, OverlappingJump::kIndirect).plan(hasRoom);
        }
    }
    if (detour) {
        detour->pad.resume = site + static_cast<std::intptr_t>(length);
    }
    return detour;
}

std::optional<DetourJump> decodeDetourJump(std::intptr_t site, Code code) {
    const bool indirect = code.size() > 2 && code[0] == 0x67 && code[1] == 0xff && code[2] == 0x25;
    std::size_t opcode = indirect ? 2 : 0;
    while (opcode < std::min<std::size_t>(code.size(), 3) && code[opcode] == 0x3e) {
        ++opcode;
    }
    const std::size_t length = opcode + 5;
    if (length > code.size() || (!indirect && code[opcode] != 0xe9)) {
        return std::nullopt;
    }
    std::int32_t distance = 0;
    std::memcpy(&distance, &code[opcode + 1], sizeof distance);
    const std::intptr_t target = site + static_cast<std::intptr_t>(length) + distance;
    return DetourJump{indirect ? (target & UINT32_MAX) - kPadPointerOffset : target, length};
}

} // namespace stopline::machine
