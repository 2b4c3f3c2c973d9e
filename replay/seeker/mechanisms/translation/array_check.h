// The checks of accesses to arrays outside the heap, or inside a block. Each compares the access with a
// window that the seeker has granted, and otherwise raises an alarm. Registers have DWARF's numbers.
#pragma once

#include "tracelib/format/control/memory_control.h"

#include <optional>
#include <vector>

namespace stopline::translation {

/// A register that has a pointer plus a constant.
struct Holder {
    unsigned reg = 0;
    std::int64_t offset = 0;
};

struct Window {
    std::uint64_t begin = 0;
    std::uint64_t bytes = 0;
    friend bool operator==(const Window&, const Window&) = default;
};

/// A pointer from which a function computes addresses.
struct SavedPointer {
    std::uint64_t value;
    std::uint64_t sp;     ///< a recursive call overwrites the record
    std::uint64_t cached; ///< the address of the entry from which `window` came
    Window window;
};

/// Each thread has one, by its number in the thread log. They lie in the unused shadow of the shadow.
struct PointerTable {
    static constexpr int kSizeBits = 24;
    static constexpr std::uint64_t kFirst = trace::shadowOf(machine::kShadowBegin);
    static constexpr std::uint32_t kMostPointers = 1 << 18;

    Window windows[1 << 16]; ///< by a hash of the pointer's number, the stack pointer and the return address
    SavedPointer pointers[kMostPointers];

    [[nodiscard]] static constexpr std::uint64_t offsetOf(std::uint32_t pointer) {
        return sizeof windows + pointer * sizeof(SavedPointer);
    }
};
static_assert(sizeof(PointerTable) <= 1 << PointerTable::kSizeBits);

struct ArrayCheck {
    enum class Kind : std::uint8_t {
        Absolute,     ///< Absolute, FromRegister and FromPointer have a window of their own.
        FromRegister, ///< the window counts from the register `source`
        FromPointer,  ///< it counts from the saved pointer `source`
        OfPointer,    ///< it is that pointer's window
    };
    struct Block {
        unsigned pointer = 0;
        unsigned count = 0;
    };
    std::uint32_t id = 0; ///< from 1
    Kind kind = Kind::Absolute;
    std::uint32_t source = 0;
    std::optional<Block> block = {}; ///< in place of the instruction's operand
    std::uint64_t unit = 1;
};

struct PointerSave {
    std::uint32_t pointer = 0;
    Holder from = {};     ///< with an offset, the pointer lies in memory there
    bool isAfter = false; ///< The pointer is saved after the instruction.
    bool hasWindow = false;
    std::optional<Holder> frame = {}; ///< of the address at which the return address lies
};

/// The saves and checks of one instruction.
struct ArrayChecks {
    std::vector<PointerSave> saves;
    std::vector<ArrayCheck> checks;
};

} // namespace stopline::translation
