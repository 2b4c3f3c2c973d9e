#include "replay/seeker/mechanisms/expression/line_code.h"

#include "gdbmi/debuginfo/code_in_file.h"
#include "gdbmi/debuginfo/process_image.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/expression/loop_counters.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/statement_order.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <climits>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <tuple>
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

bool isGnuFortran(Dwarf_Die unit) {
    return textOf(unit, DW_AT_producer).starts_with("GNU Fortran");
}

/// The skeleton of a split unit does not name its compiler.
Dwarf_Die describedUnit(Dwarf_Die unit) {
    return debuginfo::contentOf(unit).value_or(unit);
}

/// Keeps in `rows` those of the first line from `line` on. A row that begins no statement is code too: GNU
/// Fortran can begin a statement before its loop, and GCC marks few statements of a template.
void collectRows(const ProgramCode& program, CodePoint point, Dwarf_Die unit, const std::string& file,
                 int line, std::vector<StatementRow>& rows) {
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    dwarf_getsrclines(&unit, &table, &count);
    std::map<const char*, std::string> paths; // empty for other files
    const bool isFortran = isGnuFortran(unit);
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
        if (name == nullptr || ends || number < line || (!rows.empty() && number > rows[0].line)) {
            continue;
        }
        const auto [path, isNew] = paths.try_emplace(name);
        if (isNew) {
            const std::string whole =
                (std::filesystem::path(textOf(unit, DW_AT_comp_dir)) / name).lexically_normal();
            path->second = ('/' + whole).ends_with(file.starts_with('/') ? file : '/' + file) ? whole : "";
        }
        if (path->second.empty()) {
            continue;
        }
        Dwarf_Addr end = address;
        dwarf_lineaddr(dwarf_onesrcline(table, i + 1), &end);
        const bool hasMarks = marksStatements(describedUnit(unit));
        statement = statement || (number == line && !hasMarks && !isGnuFortran(describedUnit(unit)));
        const bool continues = isFortran && !rows.empty() && number == rows[0].line;
        const bool isCode = statement || continues || (hasMarks && end > address);
        point.address = isCode ? program.skipPrologue(address + point.bias) : 0;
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

bool isLoopHead(const StatementOrder& order, const std::string& file, int line) {
    return std::ranges::any_of(
        constructsAround(order.statementsOf(file), line),
        [line](const Construct& one) { return one.kind == Construct::Kind::Loop && line <= one.endOfHead; });
}

/// The first of the rows that control does not reach only through another.
std::uint64_t firstAmong(const FlowGraph& graph, const std::vector<std::uint64_t>& rows) {
    for (const std::uint64_t row : rows) {
        const auto precedes = [&](std::uint64_t other) {
            return other != row && graph.isReachable(other) && graph.commonDominator(other, row) == other;
        };
        if (graph.isReachable(row) && std::ranges::none_of(rows, precedes)) {
            return row;
        }
    }
    return rows.front();
}

/// The rows of a line in one copy of its function.
struct FunctionCopy {
    std::map<std::uint64_t, Scope> scopes;
    std::map<int, std::vector<std::uint64_t>> byColumn;
    std::map<std::pair<int, std::uint64_t>, std::uint64_t> views; ///< by column and address
    std::map<std::uint64_t, Scope> continuations;
    bool isMarked = false; ///< GCC has marked the beginning of each copy of the statement

    [[nodiscard]] int lineAt(std::uint64_t address) const {
        int number = INT_MAX;
        dwfl_lineinfo(dwfl_module_getsrc(scopes.begin()->second.point.module, address), nullptr, &number,
                      nullptr, nullptr, nullptr);
        return number;
    }

    /// False if the address belongs to another function.
    bool addContinuation(std::uint64_t address, const std::string& file, int line) {
        const Scope& first = scopes.begin()->second;
        CodePoint point = first.point;
        point.address = address;
        point.view = 0;
        const auto scope = Scope::at(point, first.unit, file, line);
        if (scope && scope->blocks.back().addr == first.blocks.back().addr) {
            continuations.emplace(address, *scope);
        }
        return continuations.contains(address);
    }

    /// See piecesInDoLoops(). Empty unless the code is optimised GNU Fortran.
    std::vector<LinePiece> findPieces(const FlowGraph& graph, const std::string& file, int line) {
        const Scope& first = scopes.begin()->second;
        if (!isGnuFortran(first.unit) || !first.optimised) {
            return {};
        }
        for (const FlowGraph::Loop& loop : graph.loops()) { // a whole loop can lie inside one row
            if (lineAt(loop.header) == line) {
                addContinuation(loop.header, file, line);
            }
        }
        const auto source = debuginfo::FortranSource::read(file);
        FortranLine code{source, line, {}, [this](std::uint64_t address) { return lineAt(address); }};
        for (const auto* rows : {&scopes, &continuations}) {
            for (const auto& [address, scope] : *rows) {
                code.rows.emplace(address, rows == &scopes);
            }
        }
        std::erase_if(code.rows, [&graph](const auto& row) { return !graph.isReachable(row.first); });
        const std::string_view producer = textOf(first.unit, DW_AT_producer);
        code.mayBeSplit = std::ranges::any_of(
            std::array{" -O3", " -Ofast", "-vectorize", " -funroll", " -fopenmp"},
            [producer](const char* option) { return producer.find(option) != std::string_view::npos; });
        return piecesInDoLoops(graph, code);
    }

    /// Only GNU Fortran begins a statement before the calls of the preceding ones.
    std::set<std::uint64_t> afterCalls(const StatementOrder& order,
                                       const std::vector<std::uint64_t>& addresses, const std::string& file) {
        const Scope& first = scopes.begin()->second;
        std::set<std::uint64_t> stops;
        for (const std::uint64_t address : addresses) {
            for (const std::uint64_t stop :
                 isGnuFortran(first.unit) ? order.stopsFor(address) : std::vector{address}) {
                stops.insert(scopes.contains(stop) || addContinuation(stop, file, first.line) ? stop
                                                                                              : address);
            }
        }
        return stops;
    }

    /// Empty outside of loops, and where GCC has marked each copy.
    std::vector<std::uint64_t> stopsOf(const LineCopies& line, const std::string& file) {
        const Scope& first = scopes.begin()->second;
        std::vector<std::uint64_t> stops;
        if (line.text().repeats && !isMarked && (line.copies().size() > 1 || !isGnuFortran(first.unit))) {
            std::ranges::transform(line.copies(), std::back_inserter(stops), &LineCopies::Copy::stop);
        }
        std::erase_if(stops, [&](std::uint64_t one) {
            return !scopes.contains(one) && !addContinuation(one, file, first.line);
        });
        return stops;
    }

    [[nodiscard]] std::vector<std::uint64_t> rowAddresses() const {
        std::vector<std::uint64_t> addresses;
        std::ranges::transform(scopes, std::back_inserter(addresses),
                               [](const auto& one) { return one.first; });
        return addresses;
    }

    /// For the head of a loop: its busiest places, which also give the line its count. Empty if the head has
    /// no code in that loop, or if the usual entries lie there.
    std::vector<std::uint64_t> testsOfLoop(const FlowGraph& graph, const std::string& file, int line) {
        const bool isOptimised = scopes.begin()->second.optimised;
        if (isOptimised && !isMarked) {
            return {};
        }
        std::map<int, std::set<std::uint64_t>> byDepth;
        for (const std::uint64_t row : rowAddresses()) {
            if (graph.isReachable(row)) {
                byDepth[graph.depthOf(row)].insert(row);
            }
        }
        for (const FlowGraph::Loop& loop : graph.loops()) { // the test can lie in the middle of a row
            if (!isOptimised && lineAt(loop.header) == line && addContinuation(loop.header, file, line)) {
                byDepth[graph.depthOf(loop.header)].insert(loop.header);
            }
        }
        if (byDepth.size() < 2) {
            return {};
        }
        const std::set<std::uint64_t>& deepest = byDepth.rbegin()->second;
        if (!isOptimised) {
            return {firstAmong(graph, {deepest.begin(), deepest.end()})};
        }
        return marksOfCondition(deepest);
    }

    /// A loop's condition has more marks than its step, since one lies before the loop. That one can lie
    /// outside of the counter's block, so all get the scope of a mark in the loop.
    std::vector<std::uint64_t> marksOfCondition(const std::set<std::uint64_t>& inLoop) {
        const auto weight = [&](const auto& column) {
            const std::vector<std::uint64_t>& marks = column.second;
            const bool isKeyword = column.first == byColumn.begin()->first; // g++ gives it to the step too
            return std::tuple(std::ranges::find_first_of(marks, inLoop) != marks.end(), !isKeyword,
                              marks.size());
        };
        const auto& [column, marks] = *std::ranges::max_element(byColumn, {}, weight);
        const Scope inner = scopes.at(*std::ranges::find_first_of(marks, inLoop));
        for (const std::uint64_t mark : marks) {
            Scope& scope = scopes.at(mark) = inner;
            scope.point.address = mark;
            scope.point.view = views.at({column, mark});
        }
        return marks;
    }

    [[nodiscard]] std::vector<std::uint64_t> entries(const FlowGraph& graph) const {
        const auto& [lowest, scope] = *scopes.begin();
        // Unoptimised code keeps the order of the source, except in a parallel region.
        if (!scope.optimised) {
            return {names::isRegion(scope.point.function) ? firstAmong(graph, rowAddresses()) : lowest};
        }
        if (isMarked) {
            return byColumn.begin()->second;
        }
        const std::vector<std::uint64_t> addresses = graph.entriesAmong(rowAddresses());
        return addresses.empty() ? std::vector{lowest} : addresses;
    }
};

std::map<const void*, FunctionCopy> copiesOf(std::vector<StatementRow> rows) {
    std::ranges::stable_partition(rows, &StatementRow::begins);
    std::map<const void*, FunctionCopy> copies;
    std::map<const void*, CodePoint> marked; // by machine function
    for (const StatementRow& row : rows) {
        const auto unit = debuginfo::contentOf(row.unit);
        if (!unit) {
            throw missingSplitFile(row.unit);
        }
        const bool hasMarks = marksStatements(*unit);
        const auto hasRow = [&row](const auto& one) {
            Dwarf_Die function = one.second.function;
            return one.second.module == row.point.module &&
                   dwarf_haspc(&function, row.point.address - row.point.bias) > 0;
        };
        if (hasMarks && !row.begins && std::ranges::any_of(marked, hasRow)) {
            continue;
        }
        if (const auto scope = Scope::at(row.point, *unit, row.file, row.line)) {
            FunctionCopy& copy = copies[scope->blocks.back().addr];
            (row.begins || hasMarks ? copy.scopes : copy.continuations).emplace(row.point.address, *scope);
            copy.byColumn[row.column].push_back(row.point.address);
            copy.views.emplace(std::pair(row.column, row.point.address), row.point.view);
            if (hasMarks && row.begins) {
                copy.isMarked = true;
                marked.emplace(scope->point.function.addr, scope->point);
            }
        }
    }
    std::erase_if(copies, [](const auto& one) { return one.second.scopes.empty(); });
    return copies;
}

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
                                 const std::string& expression, HeadVisits heads) {
    std::vector<StatementRow> rows = rowsOf(program, std::filesystem::path(file).lexically_normal(), line);
    if (rows.empty() && file.starts_with('/')) { // the sources may have moved
        rows = rowsOf(program, std::filesystem::path(file).filename(), line);
    }
    auto copies = copiesOf(rows);
    if (copies.empty()) {
        return std::nullopt;
    }
    LineCode result;
    result.file = rows.front().file;
    result.line = rows.front().line;
    for (auto& [function, copy] : copies) {
        const FlowGraph graph = flowGraphOf(program, copy.scopes.begin()->second);
        std::vector<std::uint64_t> entries;
        for (const LinePiece& piece : copy.findPieces(graph, result.file, result.line)) {
            for (const std::uint64_t address : piece.entries) {
                const bool isKnown =
                    copy.scopes.contains(address) || copy.addContinuation(address, result.file, result.line);
                if (isKnown || !piece.rows.empty()) {
                    entries.push_back(isKnown ? address : piece.rows.front());
                }
            }
        }
        const StatementOrder order(copy.scopes.begin()->second, program.read);
        const LineCopies unrolled(order, copy.scopes.begin()->second);
        if (entries.empty() && heads == HeadVisits::Tests && isLoopHead(order, result.file, result.line)) {
            entries = copy.testsOfLoop(graph, result.file, result.line);
        }
        entries = entries.empty() ? copy.stopsOf(unrolled, result.file) : entries;
        for (const std::uint64_t address :
             copy.afterCalls(order, entries.empty() ? copy.entries(graph) : entries, result.file)) {
            result.besideLoop = result.besideLoop || graph.hasInnerLoopNear(address);
            Scope& scope = (copy.scopes.contains(address) ? copy.scopes : copy.continuations).at(address);
            scope.files = program.files;
            result.doubt = result.doubt.empty() ? order.doubtAbout(expression, scope) : result.doubt;
            result.doubt =
                result.doubt.empty() ? doubtAboutCounters(expression, scope, order, unrolled) : result.doubt;
            result.function = nameOf(scope.blocks.back());
            result.optimised = result.optimised || scope.optimised;
            result.scopes.insert_or_assign(address, scope);
            Term& evaluator = result.evaluators[address];
            try {
                evaluator = compile(expression, scope);
            } catch (const Unsupported& reason) {
                result.whyGdb = reason.what();
            }
        }
    }
    for (auto& [address, evaluator] : result.evaluators) {
        evaluator = result.whyGdb.empty() ? evaluator : Term();
    }
    return result;
}

std::vector<LinePiece> findLinePieces(debuginfo::ProcessImage& image, const std::string& file, int line,
                                      const std::vector<std::uint64_t>& known) {
    std::set<const void*> units;
    std::vector<LinePiece> pieces;
    for (const std::uint64_t address : known) {
        const CodePoint point = Scope::ofCondition(image, address).point;
        const ProgramCode program{{},
                                  [&point](std::uint64_t at, std::uint64_t size) {
                                      return std::string(debuginfo::codeInFile(point.module, at, size));
                                  },
                                  std::identity()};
        Dwarf_Addr bias = 0;
        std::vector<StatementRow> rows;
        if (const Dwarf_Die* unit = dwfl_module_addrdie(point.module, address, &bias);
            unit != nullptr && units.insert(unit->addr).second) {
            collectRows(program, point, *unit, file, line, rows);
        }
        for (auto& [function, copy] : copiesOf(rows)) {
            const FlowGraph graph = flowGraphOf(program, copy.scopes.begin()->second);
            std::ranges::move(copy.findPieces(graph, rows.front().file, rows.front().line),
                              std::back_inserter(pieces));
        }
    }
    return pieces;
}

} // namespace stopline::expression
