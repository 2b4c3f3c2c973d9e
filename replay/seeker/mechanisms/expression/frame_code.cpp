#include "replay/seeker/mechanisms/expression/frame_code.h"

#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <climits>
#include <dwarf.h>
#include <ranges>
#include <utility>

namespace stopline::expression {

namespace {

constexpr int kDeepestBlock = 200;

bool isCodeBlock(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_lexical_block || tagOf(die) == DW_TAG_inlined_subroutine;
}

std::string_view baseNameOf(std::string_view path) {
    return path.substr(path.rfind('/') + 1);
}

int numberOf(Dwarf_Die die, unsigned attribute) {
    return static_cast<int>(constantOf(die, attribute).value_or(0));
}

/// The first line after `line` at which the function, or one that is inlined into it, is defined in the file.
/// A lambda does not count, because its host goes on after it.
int nextFunctionLine(Dwarf_Die scope, std::string_view file, int line, int depth = 0) {
    const int own = tagOf(scope) != DW_TAG_lexical_block ? numberOf(scope, DW_AT_decl_line) : 0;
    int next = own > line && !nameOf(scope).starts_with("operator()") &&
                       baseNameOf(debuginfo::declaredFileOf(scope)) == file
                   ? own
                   : INT_MAX;
    for (const Dwarf_Die child : depth < kDeepestBlock ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
        next = isCodeBlock(child) ? std::min(next, nextFunctionLine(child, file, line, depth + 1)) : next;
    }
    return next;
}

/// Extends the path to the innermost block that has the address. A block without code only groups others.
bool addBlocksAt(std::vector<Dwarf_Die>& path, std::uint64_t address) {
    for (Dwarf_Die child : path.size() < kDeepestBlock ? childrenOf(path.back()) : std::vector<Dwarf_Die>()) {
        const bool groups =
            dwarf_hasattr(&child, DW_AT_low_pc) == 0 && dwarf_hasattr(&child, DW_AT_ranges) == 0;
        if (isCodeBlock(child) && (groups || dwarf_haspc(&child, address) > 0)) {
            path.push_back(child);
            if (addBlocksAt(path, address) || !groups) {
                return true;
            }
            path.pop_back();
        }
    }
    return false;
}

} // namespace

bool FrameVariable::isVisibleIn(const FlowGraph::Loop& loop) const {
    return std::ranges::any_of(visible, [&loop](std::uint64_t one) { return loop.body.contains(one); });
}

const LocationRange* FrameVariable::rangeAt(LocationRange::Point point) const {
    const auto found = std::ranges::find_if(
        ranges, [point](const LocationRange& one) { return one.begin <= point && point < one.end; });
    return found != ranges.end() ? &*found : nullptr;
}

FrameCode::FrameCode(const CodeReader& read, const CodePoint& point, int inlineDepth, int line)
    : m_point(point) {
    m_point.knowsEntry = true;
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&m_point.function, next, &base, &begin, &end)) > 0;) {
        m_code[begin + point.bias] = read(begin + point.bias, end - begin);
        m_entry = m_entry == 0 ? begin + point.bias : m_entry;
    }
    findBlocks(inlineDepth);
    m_graph.emplace(m_code, m_entry, readRows());
    m_stop.first = m_graph->instructionAt(point.address);
    const auto statements = statementsAt(point.address);
    const auto begun = std::ranges::find(statements, line, &StatementStart::line);
    m_stop.second = begun != statements.end() ? begun->view : lastViewAt(m_stop.first);
}

StatementStart FrameCode::declarationOf(Dwarf_Die die) const {
    return m_marksStatements
               ? StatementStart{0, numberOf(die, DW_AT_decl_line), numberOf(die, DW_AT_decl_column)}
               : StatementStart();
}

void FrameCode::findBlocks(int inlineDepth) {
    std::vector<Dwarf_Die> path{m_point.function};
    addBlocksAt(path, m_point.address - m_point.bias);
    int depth = 0;
    for (const Dwarf_Die block : path) {
        depth += tagOf(block) == DW_TAG_inlined_subroutine ? 1 : 0;
        if (depth == inlineDepth) {
            m_blocks.push_back(block);
        }
    }
    if (m_blocks.empty()) {
        throw Unsupported("its inlined call is not found");
    }
}

std::set<std::uint64_t> FrameCode::readRows() {
    Dwarf_Die unit;
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    if (dwarf_diecu(&m_point.function, &unit, nullptr, nullptr) == nullptr ||
        dwarf_getsrclines(&unit, &table, &count) != 0) {
        throw Unsupported("its function has no source lines");
    }
    auto producer = attributeOf(unit, DW_AT_producer);
    const char* compiler = producer ? dwarf_formstring(&*producer) : nullptr;
    m_marksStatements = compiler != nullptr && std::string_view(compiler).starts_with("GNU C");

    std::string_view file = baseNameOf(debuginfo::declaredFileOf(m_blocks.front()));
    int first = numberOf(m_blocks.front(), DW_AT_decl_line);
    std::set<std::uint64_t> addresses;
    std::uint64_t previous = 0;
    std::uint64_t view = 0;
    for (std::size_t i = 0; i < count; ++i) {
        Dwarf_Line* row = dwarf_onesrcline(table, i);
        Dwarf_Addr address = 0;
        bool ends = false;
        dwarf_lineaddr(row, &address);
        dwarf_lineendsequence(row, &ends);
        address += m_point.bias;
        view = std::exchange(previous, ends ? 0 : address) == address ? view + 1 : 0;
        const char* name = !ends && contains(address) ? dwarf_linesrc(row, nullptr, nullptr) : nullptr;
        if (name == nullptr) {
            continue;
        }
        StatementStart start{view};
        bool statement = false;
        dwarf_lineno(row, &start.line);
        dwarf_linecol(row, &start.column);
        dwarf_linebeginstatement(row, &statement);
        if (address == m_entry && (first == 0 || file.empty())) { // the body of an OpenMP construct
            file = baseNameOf(name);
            first = start.line;
        }
        addresses.insert(address);
        m_lastRows[address] = {view, baseNameOf(name) == file ? start.line : 0};
        if (statement && baseNameOf(name) == file) {
            m_statements[address].push_back(start);
        }
    }
    const int limit = nextFunctionLine(m_point.function, file, first);
    for (auto& [address, starts] : m_statements) {
        std::erase_if(starts,
                      [&](const StatementStart& one) { return one.line < first || one.line >= limit; });
    }
    std::erase_if(m_statements, [](const auto& entry) { return entry.second.empty(); });
    return addresses;
}

bool FrameCode::contains(std::uint64_t address) const {
    return std::ranges::any_of(
        m_code, [address](const auto& part) { return address - part.first < part.second.size(); });
}

std::uint64_t FrameCode::lastViewAt(std::uint64_t address) const {
    const auto found = m_lastRows.find(address);
    return found != m_lastRows.end() ? found->second.view : 0;
}

int FrameCode::lineAt(std::uint64_t address) const {
    const auto later = m_lastRows.upper_bound(address);
    return later != m_lastRows.begin() ? std::prev(later)->second.line : 0;
}

std::span<const StatementStart> FrameCode::statementsAt(std::uint64_t address) const {
    const auto found = m_statements.find(address);
    return found != m_statements.end() ? found->second : std::span<const StatementStart>();
}

int FrameCode::lineBefore(std::uint64_t address) const {
    const auto later = m_statements.lower_bound(address);
    return later != m_statements.begin() ? std::prev(later)->second.back().line
                                         : numberOf(m_blocks.front(), DW_AT_decl_line);
}

FrameVariable FrameCode::variable(const std::string& name, int line) const {
    for (const Dwarf_Die block : std::views::reverse(m_blocks)) {
        for (const Dwarf_Die die : childrenOf(block)) {
            const bool parameter = tagOf(die) == DW_TAG_formal_parameter;
            if ((!parameter && tagOf(die) != DW_TAG_variable) || nameOf(die) != name ||
                numberOf(die, DW_AT_decl_line) != line) {
                continue;
            }
            FrameVariable found{die, rangesOf(die, m_point.bias), parameter};
            found.declaration = parameter ? StatementStart() : declarationOf(die);
            findVisibility(found, block);
            return found;
        }
    }
    return {};
}

void FrameCode::findVisibility(FrameVariable& variable, Dwarf_Die block) const {
    // The optimiser mixes the instructions of scopes, but a loop's condition lies outside the scopes in it.
    const bool hasCode = dwarf_hasattr(&block, DW_AT_low_pc) != 0 || dwarf_hasattr(&block, DW_AT_ranges) != 0;
    for (const FlowGraph::Loop& loop : m_graph->loops()) {
        if (std::ranges::any_of(loop.exits, [&](std::uint64_t jump) {
                return !hasCode || dwarf_haspc(&block, jump - m_point.bias) <= 0;
            })) {
            variable.restarts.insert(loop.header);
        }
    }
    const LocationRange* atStop = variable.rangeAt(m_stop);
    variable.visibleAtStop = atStop != nullptr && !atStop->needsEntry;
    if (!m_graph->isReachable(m_stop.first)) {
        for (const LocationRange& range : variable.ranges) {
            variable.visible.insert(range.begin.first);
        }
        return;
    }
    const std::set<std::uint64_t> before = m_graph->leadingTo(m_stop.first, variable.restarts);
    for (const LocationRange& range : variable.ranges) {
        for (auto one = before.lower_bound(range.begin.first);
             one != before.end() && LocationRange::Point(*one, 0) < range.end; ++one) {
            variable.visible.insert(*one);
        }
    }
}

StorageTerm FrameCode::storageAt(const FrameVariable& variable, LocationRange::Point point) const {
    CodePoint here = m_point;
    std::tie(here.address, here.view) = point;
    return storageOf(variable.die, here);
}

std::uint64_t FrameCode::anchorOf(std::span<const FrameVariable> variables) const {
    if (!m_graph->isReachable(m_stop.first)) {
        return m_entry;
    }
    std::uint64_t anchor = m_graph->dominatorOf(m_stop.first);
    std::vector<const FrameVariable*> sought;
    for (const FrameVariable& variable : variables) {
        if (!variable.visibleAtStop && !variable.visible.empty()) {
            sought.push_back(&variable);
            for (const std::uint64_t instruction : variable.visible) {
                const LocationRange* range = variable.rangeAt({instruction, lastViewAt(instruction)});
                anchor = range != nullptr && range->needsEntry
                             ? m_entry
                             : m_graph->commonDominator(anchor, instruction);
            }
        }
    }
    // A variable that outlives the iterations of a loop may have been visible only in an earlier one.
    for (const FlowGraph::Loop& loop : std::views::reverse(m_graph->loops())) {
        if (loop.body.contains(anchor) && std::ranges::any_of(sought, [&loop](const FrameVariable* one) {
                return !one->restarts.contains(loop.header);
            })) {
            anchor = m_graph->dominatorOf(loop.header);
        }
    }
    return anchor;
}

} // namespace stopline::expression
