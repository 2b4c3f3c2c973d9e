// The parts of the interface that this port lacks. Common code asks kHasDetours, kStepsInHandlers or
// hasWideHash() first, and only the seeker starts a memory search. So a call is a bug, and gets no answer.
#include "tracelib/machine/atomic_detour.h"
#include "tracelib/machine/checked_code.h"
#include "tracelib/machine/cycle_detour.h"
#include "tracelib/machine/instruction_swap.h"
#include "tracelib/machine/machine.h"

// clang-format off
void stoplineCheckRange() { __builtin_trap(); }
void stoplineCheckRangeKeepingFlags() { __builtin_trap(); }

namespace stopline::machine {

std::uint64_t wideHash(const void*, std::size_t) { __builtin_trap(); }

void setSingleStep(void*, bool) { __builtin_trap(); }
Fault faultOf(const void*) { __builtin_trap(); }
AccessWidth accessWidth(const std::uint8_t*) { __builtin_trap(); }

bool swapInstruction(std::intptr_t, Code, Code, void (*)()) { __builtin_trap(); }
std::optional<DetourJump> decodeDetourJump(std::intptr_t, Code) { __builtin_trap(); }
bool handleCycleReadings(CycleHandler, const bool&) { __builtin_trap(); }
std::optional<Detour> planCycleDetour(Code, HasRoom) { __builtin_trap(); }
std::optional<AtomicInstruction> decodeAtomic(Code) { __builtin_trap(); }
std::optional<AtomicSite> examineAtomic(Code, std::span<const std::uint32_t>, std::size_t) { __builtin_trap(); }
void handleAtomics(AtomicHandler, std::atomic<std::uint32_t>&) { __builtin_trap(); }
std::optional<AtomicDetour> planAtomicDetour(std::intptr_t, Code, std::intptr_t, HasRoom) { __builtin_trap(); }
const DetourBody& AtomicVisit::body() const { __builtin_trap(); }
std::intptr_t AtomicVisit::address(const AtomicInstruction&) const { __builtin_trap(); }
std::uint64_t AtomicVisit::source(const AtomicInstruction&) const { __builtin_trap(); }
std::uint64_t AtomicVisit::expected(const AtomicInstruction&) const { __builtin_trap(); }
std::uint64_t AtomicVisit::read(const AtomicInstruction&, bool) const { __builtin_trap(); }
void AtomicVisit::failWith(const AtomicInstruction&, std::uint64_t) { __builtin_trap(); }
// clang-format on

// Any code may ask these two. No instruction lies in the body of a detour.

std::intptr_t siteOfInstruction(std::intptr_t pc) {
    return pc;
}

void rewindDetour(void*) {}

} // namespace stopline::machine
