// The memory of one-sided windows, as the data log and the seeker know it.
#pragma once

#include "tracelib/machine/machine.h"

#include <cstdint>

namespace stopline::trace {

enum class WindowFlavor : std::uint32_t { Created, Allocated, Shared, Dynamic };

/// Memory of one member of a window that a rank can address. Each of its windows has at least one region.
struct WindowRegion {
    std::uint64_t window = 0;    ///< It is equal on all members. Zero means that the slot is free.
    std::uint64_t createdAt = 0; ///< This is the rank's event at the end of the call that made the window.
    std::uint64_t address = 0;
    std::uint64_t liveAddress = 0;
    std::uint64_t bytes = 0;
    /// This is the live address of the shared mapping in which MPI has placed the region, or 0.
    std::uint64_t mapping = 0;
    std::uint64_t mappingBytes = 0;
    std::int64_t unit = 1; ///< This is the unit of displacements, in bytes.
    std::int32_t member = 0;
    WindowFlavor flavor = WindowFlavor::Created;

    /// Returns the window offset of its first byte. The offsets of a dynamic window are addresses.
    [[nodiscard]] std::uint64_t firstOffset() const {
        return flavor == WindowFlavor::Dynamic ? liveAddress : 0;
    }
    [[nodiscard]] bool ownedByMpi() const {
        return flavor == WindowFlavor::Allocated || flavor == WindowFlavor::Shared;
    }
};
static_assert(sizeof(WindowRegion) == 72, "stored logs have this size");

/// An effect names the region in slot i by the base kRegionBases + i.
inline constexpr std::uint32_t kRegionBases = 1U << 23;

/// A rank and its replays keep this table at a fixed address, from their first window on.
struct WindowRegions {
    static constexpr std::uint64_t kAddress = machine::kWindowBlock;
    static constexpr std::uint64_t kMagic = 0x73'776f'646e'6977;
    static constexpr std::uint32_t kSlots = 1U << 18;

    std::uint64_t magic;
    std::uint64_t used;
    WindowRegion slots[kSlots];
};

} // namespace stopline::trace
