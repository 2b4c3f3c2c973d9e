#include "replay/seeker/questions/numbers/operation_site.h"

#include <algorithm>
#include <map>
#include <utility>

namespace stopline::numbers {

namespace {

using Field = OperationSite::Field;
using SampledPart = translation::Sampling::Part;

std::optional<Operation::Kind> kindOf(const flow::Flow& one) {
    using enum flow::Operation;
    using Kind = Operation::Kind;
    const auto isNumber = [](const flow::Part& part) { return part.size == 4 || part.size == 8; };
    if (!flow::isVector(one.to.at) || !isNumber(one.to) || one.from.empty() ||
        !std::ranges::all_of(one.from, isNumber) || (!one.real && one.operation != Convert)) {
        return std::nullopt;
    }
    switch (one.operation) {
    case Add:
    case Subtract:
    case MultiplyAdd:
        return Kind::Add;
    case Multiply:
        return Kind::Multiply;
    case Divide:
        return Kind::Divide;
    case Convert:
        return one.real ? Kind::Unary : Kind::FromInteger;
    case Root:
    case Other:
        return one.from.size() == 1 ? std::optional(Kind::Unary) : std::nullopt;
    default:
        return std::nullopt;
    }
}

/// Lays out the registers and the memory operand that the lanes of an instruction name.
class PartLayout {
  public:
    explicit PartLayout(flow::Location memory) : m_memory(memory) {}

    void add(const flow::Part& part) {
        std::uint32_t& bytes = m_bytes[holderOf(part)];
        bytes = std::max(bytes, std::uint32_t(offsetIn(part) + part.size));
    }

    /// A masked lane of the memory operand may not be readable.
    void dropMemory() { m_bytes.erase(SampledPart::kMemory); }

    void appendTo(std::vector<SampledPart>& parts, OperationSite& site) {
        for (const auto& [holder, bytes] : m_bytes) {
            const bool isMemory = holder == SampledPart::kMemory;
            site.memory = isMemory ? site.bytes : site.memory;
            m_offsets[holder] = site.bytes + (isMemory ? 8 : 0);
            site.bytes += parts.emplace_back(SampledPart{holder, bytes}).room();
        }
    }

    [[nodiscard]] Field fieldOf(const flow::Part& part, bool isReal) const {
        using enum Field::Type;
        const auto start = m_offsets.find(holderOf(part));
        if (start == m_offsets.end()) {
            return {};
        }
        const Field::Type wide = isReal ? Double : Int64;
        const Field::Type narrow = isReal ? Float : Int32;
        return {part.size == 8 ? wide : narrow, start->second + std::uint32_t(offsetIn(part)),
                holderOf(part) + offsetIn(part)};
    }

  private:
    [[nodiscard]] static flow::Location holderOf(const flow::Part& part) {
        return flow::isRegister(part.at) ? part.at - part.at % flow::kRegisterBytes : SampledPart::kMemory;
    }
    [[nodiscard]] std::uint64_t offsetIn(const flow::Part& part) const {
        return part.at - (flow::isRegister(part.at) ? holderOf(part) : m_memory);
    }

    flow::Location m_memory;
    std::map<flow::Location, std::uint32_t> m_bytes;
    std::map<flow::Location, std::uint32_t> m_offsets;
};

} // namespace

seek::Cell OperationSite::Field::cellOf(double value, seek::Address address) const {
    const auto bytesOf = [](auto number) {
        return std::string(reinterpret_cast<const char*>(&number), sizeof number);
    };
    std::string content;
    if (type == Type::Double) {
        content = bytesOf(value);
    } else if (type == Type::Float) {
        content = bytesOf(float(value));
    }
    return {flow::isRegister(at) ? at : address + at, content};
}

std::optional<OperationSite> OperationSite::of(flow::Instruction instruction) {
    constexpr flow::Location kAnyAddress = 0x1000;
    if (const flow::Argument* entry = instruction.access();
        instruction.branch != flow::Instruction::Branch::None && entry != nullptr && entry->base == 0 &&
        entry->index == 0) {
        return OperationSite{.code = instruction.address,
                             .next = instruction.next,
                             .sampling = {0, {{flow::vectorRegister(0), 8}, {flow::vectorRegister(1), 8}}},
                             .bytes = 16};
    }
    const std::string_view name = instruction.name;
    const bool makesIntegers = name.find("cvt") != std::string_view::npos && name.ends_with('q');
    if (instruction.arguments.empty() || !flow::isVector(instruction.arguments.front().base) ||
        makesIntegers) {
        return std::nullopt;
    }
    for (flow::Argument& one : instruction.arguments) {
        one.constant = one.kind == flow::Argument::Kind::Memory ? kAnyAddress : one.constant;
    }
    const flow::Location mask = std::exchange(instruction.mask, 0);
    std::vector<flow::Flow> flows = flow::flowsOf(instruction);
    std::erase_if(flows, [](const flow::Flow& one) { return !kindOf(one); });
    if (flows.empty() || flows.size() > kMostLanes) {
        return std::nullopt;
    }
    OperationSite site{.code = instruction.address, .next = instruction.next, .isMasked = mask != 0};
    PartLayout sources(kAnyAddress);
    PartLayout results(kAnyAddress);
    for (const flow::Flow& one : flows) {
        std::ranges::for_each(one.from, [&sources](const flow::Part& part) { sources.add(part); });
        results.add(one.to);
    }
    if (site.isMasked) {
        sources.dropMemory();
        site.bytes = site.sampling.before.emplace_back(SampledPart{mask, 2}).room();
    }
    sources.appendTo(site.sampling.before, site);
    results.appendTo(site.sampling.after, site);
    for (const flow::Flow& one : flows) {
        Lane lane{.kind = kindOf(one).value(),
                  .result = results.fieldOf(one.to, true),
                  .productSign = one.negatesProduct ? -1.0 : 1.0,
                  .addendSign = one.negatesAddend || one.operation == flow::Operation::Subtract ? -1.0 : 1.0};
        for (std::size_t i = 0; i < one.from.size(); ++i) {
            lane.sources[i] = sources.fieldOf(one.from[i], one.real);
        }
        site.lanes.push_back(lane);
    }
    return site;
}

} // namespace stopline::numbers
