// Recognises the instructions whose results the data log lacks, so that a replay can be marked.
#include "tracelib/machine/atomic_sites.h"
#include "tracelib/machine/cycle_detour.h"
#include "tracelib/machine/machine.h"

#include <cstring>

namespace stopline::machine {

namespace {

/// The offset of the first instruction that matches, or the size.
std::size_t findInstruction(Code code, bool (*matches)(Opcode)) {
    const std::size_t first = -reinterpret_cast<std::uintptr_t>(code.data()) % sizeof(Opcode);
    for (std::size_t at = first; at + sizeof(Opcode) <= code.size(); at += sizeof(Opcode)) {
        Opcode one = 0;
        std::memcpy(&one, &code[at], sizeof one);
        if (matches(one)) {
            return at;
        }
    }
    return code.size();
}

/// mrs of cntpct_el0 or cntvct_el0, or of their self-synchronised forms.
bool readsCounter(Opcode one) {
    const Opcode source = one & ~Opcode{0x1f};
    return source == 0xd53be020 || source == 0xd53be040 || source == 0xd53be0a0 || source == 0xd53be0c0;
}

bool isAtomic(Opcode one) {
    const bool isExclusive = (one & 0x3f800000) == 0x08000000; // also casp
    const bool isCompareAndSwap = (one & 0x3fa07c00) == 0x08a07c00;
    const bool isOperation = (one & 0x3f208c00) == 0x38200000; // ldadd to ldumin
    const bool isSwap = (one & 0x3f20fc00) == 0x38208000;
    return isExclusive || isCompareAndSwap || isOperation || isSwap;
}

} // namespace

std::size_t instructionLength(Code code) {
    return code.size() >= sizeof(Opcode) ? sizeof(Opcode) : 0;
}

std::size_t findCycleReading(Code code) {
    return findInstruction(code, readsCounter);
}

bool mayHaveAtomics(Code code, bool) {
    return findInstruction(code, isAtomic) < code.size();
}

} // namespace stopline::machine
