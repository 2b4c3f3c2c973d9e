// The memory of one-sided windows, as the data log and the seeker know it.
#pragma once

#include "tracelib/machine/machine.h"

#include <cstdint>

namespace stopline::trace {

enum class WindowFlavor : std::uint32_t { Created, Allocated, Shared, Dynamic };

/// Memory of one member of a window that a rank can address. Each of its windows has at least one region.
struct WindowRegion {
    std::uint64_t window = 0;    ///< equal on all members; 0: the slot is free
    std::uint64_t createdAt = 0; ///< the rank's event at the end of the call that made the window
    std::uint64_t address = 0;
    std::uint64_t liveAddress = 0;
    std::uint64_t bytes = 0;
    std::uint64_t mapping = 0; ///< live address of the shared mapping in which MPI has placed it; 0: none
    std::uint64_t mappingBytes = 0;
    std::int64_t unit = 1; ///< of displacements
    std::int32_t member = 0;
    WindowFlavor flavor = WindowFlavor::Created;

    /// The window offset of its first byte. The offsets of a dynamic window are addresses.
    [[nodiscard]] std::uint64_t firstOffset() const {
        return flavor == WindowFlavor::Dynamic ? liveAddress : 0;
    }
    [[nodiscard]] bool ownedByMpi() const {
        return flavor == WindowFlavor::Allocated || flavor == WindowFlavor::Shared;
    }
};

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
