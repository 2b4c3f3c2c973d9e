#include "replay/seeker/questions/lines/tested_memory.h"

#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/questions/origins/operand_search.h"
#include "replay/seeker/questions/process_state/memory_names.h"

#include <bit>

namespace stopline::seek {

namespace {

VisitValue valueOfOperand(const Operand& operand) {
    const std::string& bytes = operand.cell.bytes;
    if (operand.real) {
        return {.kind = bytes.size() == sizeof(float) ? VisitValue::Kind::Float : VisitValue::Kind::Double,
                .bits = std::bit_cast<std::uint64_t>(flow::realOf(bytes))};
    }
    const expression::NumberType type{expression::NumberType::Kind::Signed, unsigned(bytes.size())};
    return {.kind = VisitValue::Kind::Signed,
            .bits = std::uint64_t(expression::Number::decode(bytes, type).integer)};
}

} // namespace

std::vector<NamedValue> memoryTestedAt(const LineInquiry& asked, const Mark& moment) {
    const Computation computation =
        OperandSearch(asked.inquiry, asked.search, 0).ofBranch(moment).computation;
    const auto probe = asked.search.replays().reach(moment);
    const int pid = probe->tracee().pid();
    verify::AddressSpace space(pid);
    std::vector<NamedValue> values;
    for (const Operand& operand : computation.operands) {
        const Address address = operand.cell.address;
        const std::size_t size = operand.cell.bytes.size();
        if (operand.role != Operand::Role::Value || flow::isRegister(address) || !operand.atLink ||
            !std::has_single_bit(size) || size > sizeof(std::uint64_t)) {
            continue;
        }
        const verify::MemoryName name =
            verify::nameMemory(pid, probe->registers().inDwarfOrder(), address,
                               space.blockAt(address | 1).value_or(verify::Range()), asked.inquiry.tick);
        if (!name.element.empty()) {
            values.push_back({name.element, valueOfOperand(operand)});
        }
    }
    return values;
}

} // namespace stopline::seek
