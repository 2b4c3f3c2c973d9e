// Calls a function before an atomic instruction. A copy of the instruction then does the work, with the
// program's registers. It therefore stays atomic against all other code and other processes.
#pragma once

#include "tracelib/machine/atomic_sites.h"

#include <atomic>

namespace stopline::machine {

/// The pads of an atomic instruction lead to its *body*. So do those of the load before a loop. The seeker
/// and stops/detours.py read it, also in stored images.
struct alignas(256) DetourBody {
    static constexpr std::array<char, 8> kName{"ordered"};

    /// Describes the instructions from `offset` up to the next stage.
    struct Stage {
        enum class Kind : std::uint8_t {
            Before,
            Copy,
            LockedCopy, ///< The thread has the lock in this stage and in the next one.
            Unlocking,
            After,
        };
        std::uint8_t offset = 0;
        Kind kind = Kind::Before;
        std::uint8_t stack = 0; ///< The stack pointer is too low by this many bytes.

        [[nodiscard]] bool isCopy() const { return kind == Kind::Copy || kind == Kind::LockedCopy; }
        [[nodiscard]] bool isDone() const { return kind >= Kind::Unlocking; }
        [[nodiscard]] bool hasLock() const { return kind == Kind::LockedCopy || kind == Kind::Unlocking; }
    };

    std::array<std::uint8_t, 112> code{};
    std::array<char, 8> name = kName;
    std::intptr_t site = 0;
    std::intptr_t lock = 0; ///< This is the address of 4 bytes, which the body clears after the locked copy.
    std::intptr_t handler = 0;
    std::array<std::uint8_t, 16> original{};
    std::array<Stage, 14> stages{};
    bool isLoad = false;
    std::uint32_t number = 0; ///< This number is passed to the handler.
    DetourPad pad;            ///< This is the only pad of an instruction that is as long as a jump.

    static constexpr std::intptr_t around(std::intptr_t pc) {
        return pc & -std::intptr_t{alignof(DetourBody)};
    }
    /// This check is safe on memory that may hold anything.
    [[nodiscard]] bool isAround(std::intptr_t pc) const {
        return name == kName && around(pad.entry) == around(pc) && pc - around(pc) < std::ssize(code);
    }
    [[nodiscard]] const Stage& stageAt(std::intptr_t pc) const;
    /// Returns the address of the first stage of this kind.
    [[nodiscard]] std::intptr_t addressOf(Stage::Kind kind) const;
};

/// The saved registers of a thread in the handler. The entry code lays them out on that thread's stack, so
/// the order of the members is fixed.
class AtomicVisit {
  public:
    enum class Route : std::uint8_t {
        Copy,
        LockedCopy,
        Done, ///< Use it after failWith().
    };

    [[nodiscard]] const DetourBody& body() const;
    [[nodiscard]] std::intptr_t address(const AtomicInstruction& instruction) const;
    /// Returns the value to add or to store.
    [[nodiscard]] std::uint64_t source(const AtomicInstruction& instruction) const;
    /// Returns the value that a compare-exchange expects.
    [[nodiscard]] std::uint64_t expected(const AtomicInstruction& instruction) const;
    /// Reads the operand. With `locked`, the read is a fence and needs write access, like an instruction that
    /// fails.
    [[nodiscard]] std::uint64_t read(const AtomicInstruction& instruction, bool locked) const;
    /// Sets the registers and flags of an exchange or compare-exchange that has left this value in memory.
    void failWith(const AtomicInstruction& instruction, std::uint64_t value);
    void take(Route route);

  private:
    // The members are in the order in which the entry code has pushed them.
    std::uint64_t m_flags;
    std::uint64_t m_registers[16];
    std::intptr_t m_return;
};
using AtomicHandler = AtomicVisit::Route (*)(AtomicVisit& visit);
/// It needs the same processor as handleCycleReadings().
void handleAtomics(AtomicHandler handler, std::atomic<std::uint32_t>& lock);

struct AtomicDetour {
    DetourBody body;
    Detour detour; ///< At first it bypasses the handler.
};
/// Plans the detour of an atomic instruction or a load; see planShortDetour(). The body will lie at `place`.
[[nodiscard]] std::optional<AtomicDetour> planAtomicDetour(std::intptr_t site, Code original,
                                                           std::intptr_t place, HasRoom hasRoom);

/// Returns the program's address for an instruction of this process, which may be in a body.
[[nodiscard]] std::intptr_t siteOfInstruction(std::intptr_t pc);
/// If an access of a body has faulted, this gives the signal's context the place of the program's
/// instruction.
void rewindDetour(void* context);

} // namespace stopline::machine
