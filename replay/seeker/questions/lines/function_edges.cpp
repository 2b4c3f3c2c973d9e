#include "replay/seeker/questions/lines/function_edges.h"

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"

#include <algorithm>
#include <ranges>
#include <span>

namespace stopline::seek {

namespace {

struct TablePlace {
    Address begin = 0;
    bool isRelative = false; ///< the entries are distances of four bytes from `begin`, and not addresses
};

/// The address that an instruction loads without reading memory, or else 0.
Address loadedAddressOf(const flow::Instruction& one) {
    const bool isFixed = one.name == "lea" && one.arguments.size() == 2 && one.arguments[1].base == 0 &&
                         one.arguments[1].index == 0;
    return isFixed ? one.arguments[1].constant : 0;
}

/// `code` ends with an indirect jump.
std::optional<TablePlace> tablePlaceOf(std::span<const flow::Instruction* const> code) {
    constexpr std::size_t kNear = 8;
    const flow::Location target = code.back()->arguments.at(0).base;
    for (const flow::Instruction* one : code | std::views::reverse | std::views::take(kNear)) {
        const flow::Argument* memory = one->access();
        const bool givesTarget = one == code.back() || (!one->arguments.empty() && one->arguments[0].writes &&
                                                        one->arguments[0].base == target);
        if (givesTarget && memory != nullptr && memory->base == 0 && memory->scale == sizeof(Address)) {
            return TablePlace{.begin = memory->constant};
        }
        if (!givesTarget || one->name != "add") {
            continue;
        }
        for (const flow::Instruction* load : code | std::views::reverse) {
            if (loadedAddressOf(*load) != 0 && load->arguments[0].base == one->arguments.at(1).base) {
                return TablePlace{.begin = loadedAddressOf(*load), .isRelative = true};
            }
        }
    }
    return std::nullopt;
}

} // namespace

FunctionEdges::FunctionEdges(const ProgramImage& image, const process::ProcessMemory& memory, CodeMap& code,
                             const Function& part) {
    const Function* hot = part.hotPart != 0 ? image.functionAt(part.hotPart) : nullptr;
    const Function& function = hot != nullptr ? *hot : part;
    std::map<Address, std::string> bytes;
    for (const Function* one : {&function, &part}) {
        if (bytes.emplace(one->begin, DetourView(memory).code(one->begin, one->end - one->begin)).second) {
            std::ranges::copy(code.instructionsOf(memory, *one), std::back_inserter(m_instructions));
        }
    }
    readTables(image, memory);
    m_graph.emplace(bytes, function.begin, std::set<Address>(), nullptr, m_tables);
    if (!m_graph->hasReturn()) { // control dependences need an end
        FatalCalls fatal(memory.pid(), function.begin);
        m_graph.emplace(
            bytes, function.begin, std::set<Address>(),
            [&fatal](Address call) { return fatal.includes(call); }, m_tables);
    }
}

// A table ends at the next one, or at an entry that leads to no instruction of the function.
void FunctionEdges::readTables(const ProgramImage& image, const process::ProcessMemory& memory) {
    constexpr Address kMostBytes = 1 << 16;
    std::set<Address> starts;
    std::set<Address> borders;
    std::map<Address, TablePlace> places;
    for (std::size_t i = 0; i < m_instructions.size(); ++i) {
        const flow::Instruction& one = *m_instructions[i];
        starts.insert(one.address);
        if (one.branch != flow::Instruction::Branch::Jump || one.target() != 0 || one.arguments.empty()) {
            continue;
        }
        if (const auto place = tablePlaceOf(std::span(m_instructions).first(i + 1))) {
            places[one.address] = *place;
            borders.insert(place->begin);
        }
    }
    for (const auto& [jump, place] : places) {
        const auto next = borders.upper_bound(place.begin);
        const Address end = std::min(place.begin + kMostBytes, next != borders.end() ? *next : UINT64_MAX);
        const Address size = place.isRelative ? sizeof(std::int32_t) : sizeof(Address);
        for (Address entry = place.begin; entry < end; entry += size) {
            const std::uint64_t word = memory.word(entry, size);
            const Address target = place.isRelative ? place.begin + Address(std::int32_t(word)) : word;
            const Function* owner = image.functionAt(target);
            if (starts.contains(target)) {
                m_tables[jump].insert(target);
            } else if (owner == nullptr || owner->hotPart != m_instructions.front()->address) {
                break;
            }
        }
    }
}

std::set<Address> FunctionEdges::targetsOf(Address jump) const {
    const auto table = m_tables.find(jump);
    return table != m_tables.end() ? table->second : std::set<Address>();
}

std::vector<FunctionEdges::Edge> FunctionEdges::edgesInto(Address target) const {
    std::vector<Edge> edges;
    for (const flow::Instruction* one : m_instructions) {
        for (const bool isTaken : {true, false}) {
            const bool arrives =
                isTaken ? one->branch == flow::Instruction::Branch::Jump && one->target() == target
                        : one->fallsThrough && one->next == target;
            if (arrives) {
                edges.push_back(
                    {one->address, isConditionalJump(*one) ? std::optional(isTaken) : std::nullopt});
            }
        }
    }
    return edges;
}

} // namespace stopline::seek
