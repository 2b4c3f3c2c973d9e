#include "gdbmi/expression/line_code.h"

#include "gdbmi/expression/flow_graph.h"
#include "gdbmi/expression/scope.h"
#include "gdbmi/expression/syntax.h"

#include <algorithm>
#include <climits>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <utility>

namespace stopline::expression {

namespace {

struct StatementRow {
    CodePoint point;
    Dwarf_Die unit;
    std::string file;
    int line;
    int column;
    bool begins; ///< false in the middle of a statement
};

std::string_view textOf(Dwarf_Die die, unsigned name) {
    auto attribute = attributeOf(die, name);
    const char* text = attribute ? dwarf_formstring(&*attribute) : nullptr;
    return text != nullptr ? text : "";
}

/// Keeps in `rows` those of the first line from `line` on. GNU Fortran can begin a statement before its loop,
/// so its other rows count too.
void collectRows(const ProgramCode& program, CodePoint point, Dwarf_Die unit, const std::string& file,
                 int line, std::vector<StatementRow>& rows) {
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    dwarf_getsrclines(&unit, &table, &count);
    std::map<const char*, std::string> paths; // empty for other files
    const bool isFortran = textOf(unit, DW_AT_producer).starts_with("GNU Fortran");
    std::uint64_t previous = 0;
    for (std::size_t i = 0; i < count; ++i) {
        Dwarf_Line* entry = dwarf_onesrcline(table, i);
        const char* name = dwarf_linesrc(entry, nullptr, nullptr);
        int number = 0;
        int column = 0;
        bool statement = false;
        bool ends = false;
        dwarf_lineno(entry, &number);
        dwarf_linecol(entry, &column);
        dwarf_linebeginstatement(entry, &statement);
        dwarf_lineendsequence(entry, &ends);
        Dwarf_Addr address = 0;
        dwarf_lineaddr(entry, &address);
        point.view = std::exchange(previous, ends ? 0 : address) == address ? point.view + 1 : 0;
        const bool continues = isFortran && !rows.empty() && number == rows[0].line;
        if (name == nullptr || !(statement || continues) || ends || number < line ||
            (!rows.empty() && number > rows[0].line)) {
            continue;
        }
        const auto [path, isNew] = paths.try_emplace(name);
        if (isNew) {
            const std::string whole =
                (std::filesystem::path(textOf(unit, DW_AT_comp_dir)) / name).lexically_normal();
            path->second = ('/' + whole).ends_with(file.starts_with('/') ? file : '/' + file) ? whole : "";
        }
        point.address = path->second.empty() ? 0 : program.skipPrologue(address + point.bias);
        if (point.address != 0) {
            rows.resize(!rows.empty() && number < rows[0].line ? 0 : rows.size());
            rows.push_back({point, unit, path->second, number, column, statement});
        }
    }
}

std::vector<StatementRow> rowsOf(const ProgramCode& program, const std::string& file, int line) {
    std::vector<StatementRow> rows;
    for (Dwfl_Module* module : program.modules) {
        Dwarf_Addr bias = 0;
        for (Dwarf_Die* unit = nullptr; (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
            collectRows(program, {module, 0, bias}, *unit, file, line, rows);
        }
    }
    return rows;
}

bool isOptimised(const Scope& scope) {
    const std::string_view producer = textOf(scope.unit, DW_AT_producer);
    if (!producer.starts_with("GNU")) { // LLVM describes call sites only when it optimises
        return attributeOf(scope.point.function, DW_AT_call_all_calls) ||
               attributeOf(scope.point.function, DW_AT_GNU_all_call_sites);
    }
    const std::size_t option = producer.rfind(" -O");
    return option != std::string_view::npos && !producer.substr(option).starts_with(" -O0");
}

FlowGraph flowGraphOf(const ProgramCode& program, const Scope& scope) {
    std::map<std::uint64_t, std::string> code;
    std::uint64_t entry = 0;
    Dwarf_Die function = scope.point.function;
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&function, next, &base, &begin, &end)) > 0;) {
        code[begin + scope.point.bias] = program.read(begin + scope.point.bias, end - begin);
        entry = entry == 0 ? begin + scope.point.bias : entry;
    }
    return {code, entry};
}

bool hasRowIn(const std::map<std::uint64_t, Scope>& rows, const FlowGraph::Loop& loop) {
    return std::ranges::any_of(rows, [&loop](const auto& row) { return loop.body.contains(row.first); });
}

/// The rows of a line in one copy of its function.
struct FunctionCopy {
    std::map<std::uint64_t, Scope> scopes;
    std::map<int, std::vector<std::uint64_t>> byColumn;
    std::map<std::uint64_t, Scope> continuations;

    [[nodiscard]] int lineAt(std::uint64_t address) const {
        int number = INT_MAX;
        dwfl_lineinfo(dwfl_module_getsrc(scopes.begin()->second.point.module, address), nullptr, &number,
                      nullptr, nullptr, nullptr);
        return number;
    }

    /// Gives the line an address in each of its DO loops. An array statement's own loops do not count.
    void addLoopBodies(const FlowGraph& graph, const std::string& file, int line) {
        using Loop = FlowGraph::Loop;
        const auto isDoLoop = [&](const Loop& loop) {
            return std::ranges::any_of(loop.exits, [&](std::uint64_t exit) { return lineAt(exit) < line; });
        };
        for (const Loop& loop : graph.loops()) { // a whole loop can lie inside one row
            CodePoint point = scopes.begin()->second.point;
            point.address = loop.header;
            point.view = 0;
            const auto scope = lineAt(loop.header) == line
                                   ? Scope::at(point, scopes.begin()->second.unit, file, line)
                                   : std::nullopt;
            if (scope && scope->blocks.back().addr == scopes.begin()->second.blocks.back().addr) {
                continuations.emplace(loop.header, *scope);
            }
        }
        const auto isNested = [&graph](std::uint64_t address, const Loop& outer) {
            return std::ranges::any_of(graph.loops(), [&](const Loop& other) {
                return other.header != outer.header && outer.body.contains(other.header) &&
                       other.body.contains(address);
            });
        };
        // A vectorised version of an innermost DO loop has only the line's code.
        const bool isInnermost = std::ranges::any_of(graph.loops(), [&](const Loop& loop) {
            return (hasRowIn(scopes, loop) || hasRowIn(continuations, loop)) && isDoLoop(loop) &&
                   std::ranges::none_of(graph.loops(),
                                        [&](const Loop& other) { return isNested(other.header, loop); });
        });
        for (const Loop& loop : graph.loops()) {
            const auto first = std::ranges::find_if(continuations, [&](const auto& row) {
                return loop.body.contains(row.first) && !isNested(row.first, loop);
            });
            if (first != continuations.end() && !hasRowIn(scopes, loop) && (isInnermost || isDoLoop(loop))) {
                scopes.insert(*first);
            }
        }
    }

    [[nodiscard]] std::vector<std::uint64_t> entries(const FlowGraph& graph) const {
        const auto& [lowest, scope] = *scopes.begin();
        if (!isOptimised(scope)) {
            return {lowest};
        }
        // GCC's C and C++ compilers mark only the beginnings of statements, but every copy of them.
        if (textOf(scope.unit, DW_AT_producer).starts_with("GNU C")) {
            return byColumn.begin()->second;
        }
        std::vector<std::uint64_t> addresses;
        std::ranges::transform(scopes, std::back_inserter(addresses),
                               [](const auto& one) { return one.first; });
        addresses = graph.entriesAmong(addresses);
        return addresses.empty() ? std::vector{lowest} : addresses;
    }
};

} // namespace

std::runtime_error missingSplitFile(Dwarf_Die unit) {
    const std::string_view name = textOf(unit, DW_AT_dwo_name);
    const std::filesystem::path path = std::filesystem::path(textOf(unit, DW_AT_comp_dir)) /
                                       (name.empty() ? textOf(unit, DW_AT_GNU_dwo_name) : name);
    return std::runtime_error("its debug information is in " + path.string() +
                              ", which is missing or from another build. A .dwp package is not enough. "
                              "Restore that file, or compile without -gsplit-dwarf");
}

std::optional<LineCode> findLine(const ProgramCode& program, const std::string& file, int line,
                                 const std::string& expression) {
    std::vector<StatementRow> rows = rowsOf(program, std::filesystem::path(file).lexically_normal(), line);
    if (rows.empty() && file.starts_with('/')) { // the sources may have moved
        rows = rowsOf(program, std::filesystem::path(file).filename(), line);
    }
    std::map<const void*, FunctionCopy> copies;
    for (const StatementRow& row : rows) {
        const auto unit = image::contentOf(row.unit);
        if (!unit) {
            throw missingSplitFile(row.unit);
        }
        if (const auto scope = Scope::at(row.point, *unit, row.file, row.line)) {
            FunctionCopy& copy = copies[scope->blocks.back().addr];
            (row.begins ? copy.scopes : copy.continuations).emplace(row.point.address, *scope);
            copy.byColumn[row.column].push_back(row.point.address);
        }
    }
    std::erase_if(copies, [](const auto& one) { return one.second.scopes.empty(); });
    if (copies.empty()) {
        return std::nullopt;
    }
    LineCode result;
    result.file = rows.front().file;
    result.line = rows.front().line;
    for (auto& [function, copy] : copies) {
        const FlowGraph graph = flowGraphOf(program, copy.scopes.begin()->second);
        if (!copy.continuations.empty()) {
            copy.addLoopBodies(graph, result.file, result.line);
        }
        for (const std::uint64_t address : copy.entries(graph)) {
            result.besideLoop = result.besideLoop || graph.hasInnerLoopNear(address);
            const Scope& scope = copy.scopes.at(address);
            result.function = nameOf(scope.blocks.back());
            result.optimised = result.optimised || isOptimised(scope);
            result.scopes.insert_or_assign(address, scope);
            Evaluator& evaluator = result.evaluators[address];
            try {
                evaluator = compile(expression, scope);
            } catch (const Unsupported& reason) {
                result.whyGdb = reason.what();
            }
        }
    }
    for (auto& [address, evaluator] : result.evaluators) {
        evaluator = result.whyGdb.empty() ? evaluator : Evaluator();
    }
    return result;
}

} // namespace stopline::expression
