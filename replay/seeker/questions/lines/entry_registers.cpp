#include "replay/seeker/questions/lines/entry_registers.h"

#include "gdbmi/base/processor/processor.h"

namespace stopline::seek {

void EntryRegisters::dropCallsBelow(std::uint64_t stackPointer) {
    while (!m_calls.empty() && m_calls.back().registers.at(processor::kSp) < stackPointer) {
        m_calls.pop_back();
    }
}

void EntryRegisters::enter(const expression::ThreadView& thread) {
    constexpr unsigned kArgumentVectors = 8;
    dropCallsBelow(thread.registers.at(processor::kSp) + 1);
    std::vector<std::string> vectors(kArgumentVectors);
    for (unsigned number = 0; number < kArgumentVectors; ++number) {
        vectors[number] = thread.vectorRegister(number);
    }
    const auto vectorRegister = [vectors](unsigned number) {
        return number < vectors.size() ? vectors[number] : throw expression::NoValue("optimised out");
    };
    const auto readMemory = [](std::uint64_t, std::uint64_t) -> std::string {
        throw expression::NoValue("optimised out"); // it may have changed since
    };
    m_calls.push_back({.registers = thread.registers, .vectorRegister = vectorRegister, .read = readMemory});
}

const expression::ThreadView* EntryRegisters::of(const expression::ThreadView& thread) {
    dropCallsBelow(thread.registers.at(processor::kSp));
    return m_calls.empty() ? nullptr : &m_calls.back();
}

} // namespace stopline::seek
