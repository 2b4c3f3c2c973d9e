#include "replay/seeker/mechanisms/lines/line_table.h"

#include "gdbmi/debuginfo/fortran_source.h"
#include "gdbmi/debuginfo/statements.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/lines/call_lines.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <utility>

namespace stopline::seek {

namespace {

std::runtime_error missingSplitFile(Dwarf_Die unit) {
    const std::string_view name = names::textOf(unit, DW_AT_dwo_name);
    const std::filesystem::path path = std::filesystem::path(names::textOf(unit, DW_AT_comp_dir)) /
                                       (name.empty() ? names::textOf(unit, DW_AT_GNU_dwo_name) : name);
    return std::runtime_error("its debug information is in " + path.string() +
                              ", which is missing or from another build. A .dwp package is not enough. "
                              "Restore that file, or compile without -gsplit-dwarf");
}

LineTable::Unit describeUnit(Dwfl_Module* module, Address bias, Dwarf_Die root) {
    const std::optional<Dwarf_Die> found = debuginfo::contentOf(root);
    const Dwarf_Die content = found.value_or(root);
    return {.module = module,
            .bias = bias,
            .root = root,
            .content = content,
            .isComplete = found.has_value(),
            .isGnuFortran = names::textOf(content, DW_AT_producer).starts_with("GNU Fortran"),
            .marksStatements = expression::marksStatements(content)};
}

/// If a later line has lent its row to a call, its own code begins after that call.
void cutCallFromLaterLine(std::map<int, LineTable::Rows>& lines, const Function& function,
                          const CallLine& call) {
    const int line = function.rowAt(call.begin).line;
    if (line < call.line) {
        return;
    }
    LineTable::Rows& rows = lines[line];
    for (LineTable::Code& row : rows) {
        if (row.begin <= call.begin && call.begin < row.end) {
            row.begin = call.end;
        }
    }
    std::erase_if(
        rows, [&call](const LineTable::Code& row) { return row.begin == call.end && row.end == call.end; });
}

/// The compiler writes a Fortran program's `main`, but it can inline the program into it.
bool isGenerated(const LineTable::Code& code) {
    if (code.function->symbol != "main" || !source::isFortranFile(*code.file)) {
        return false;
    }
    const std::optional<expression::Scope> scope = code.scopeAt(code.begin);
    return !scope || names::tagOf(scope->blocks.back()) != DW_TAG_inlined_subroutine;
}

} // namespace

bool pathEndsWith(const std::string& path, const std::string& name) {
    const std::string normal = std::filesystem::path(name).lexically_normal();
    return path == normal || path.ends_with('/' + normal);
}

std::optional<expression::Scope> LineTable::Code::scopeAt(Address address) const {
    if (!unit->isComplete) {
        throw missingSplitFile(unit->root);
    }
    const expression::CodePoint point{
        .module = unit->module, .address = address, .bias = unit->bias, .view = view};
    return unit->scopes.at(point, unit->content, *file, line);
}

bool LineTable::Code::isOptimised() const {
    if (!unit->isOptimised && unit->isComplete) {
        if (const auto scope = scopeAt(begin)) {
            unit->isOptimised = scope->optimised;
        }
    }
    return unit->isOptimised.value_or(true);
}

LineTable::LineTable(ProgramImage& image, const Part& part, const std::function<void()>& tick)
    : m_image(image), m_misplaced(image) {
    const std::string baseName = std::filesystem::path(part.file).filename();
    for (Dwfl_Module* module : image.ownModules()) {
        Dwarf_Addr bias = 0;
        for (Dwarf_Die* root = nullptr; (root = dwfl_module_nextcu(module, root, &bias)) != nullptr;) {
            tick();
            const Unit unit = describeUnit(module, bias, *root);
            if (!part.wantsUnit || part.wantsUnit(unit)) {
                readRows(m_units.emplace_back(unit), baseName);
            }
        }
    }
}

void LineTable::readRows(const Unit& unit, const std::string& baseName) {
    Dwarf_Die root = unit.root;
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    dwarf_getsrclines(&root, &table, &count);
    const std::filesystem::path directory = names::textOf(root, DW_AT_comp_dir);
    std::map<const char*, decltype(m_files)::iterator> files; // the end for those that are not wanted
    Address previous = 0;
    std::uint64_t view = 0;
    for (std::size_t i = 0; i + 1 < count; ++i) {
        Dwarf_Line* row = dwarf_onesrcline(table, i);
        const char* name = dwarf_linesrc(row, nullptr, nullptr);
        Code code{.unit = &unit};
        bool ends = false;
        dwarf_lineno(row, &code.line);
        dwarf_lineaddr(row, &code.begin);
        dwarf_lineendsequence(row, &ends);
        view = std::exchange(previous, ends ? 0 : code.begin) == code.begin ? view + 1 : 0;
        if (name == nullptr || code.line == 0 || ends) {
            continue;
        }
        const auto [file, isNew] = files.try_emplace(name, m_files.end());
        if (isNew) {
            const std::filesystem::path path = (directory / name).lexically_normal();
            if (baseName.empty() ? !debuginfo::isLibrarySource(path.native()) : path.filename() == baseName) {
                file->second = m_files.try_emplace(path).first;
            }
        }
        if (file->second == m_files.end()) {
            continue;
        }
        dwarf_lineaddr(dwarf_onesrcline(table, i + 1), &code.end);
        dwarf_linecol(row, &code.column);
        dwarf_linebeginstatement(row, &code.isStatement);
        if (code.isStatement || code.begin < code.end) {
            code.file = &file->second->first;
            code.view = view;
            code.begin += unit.bias;
            code.end += unit.bias;
            file->second->second.lines[code.line].push_back(code);
        }
    }
}

void LineTable::addCallsWithoutRows(const std::string& path, std::map<int, Rows>& lines) const {
    const debuginfo::FortranSource source = debuginfo::FortranSource::read(path);
    std::set<int> lacking;
    std::map<const Function*, Code> functions;
    for (const debuginfo::FortranSource::Statement& one : source.statements()) {
        const auto next = lines.lower_bound(one.firstLine);
        if (next == lines.end() || next->first <= one.lastLine ||
            one.text.find("callmpi_") == std::string::npos) {
            continue;
        }
        for (int line = one.firstLine; line <= one.lastLine; ++line) {
            lacking.insert(line);
        }
        for (Code code : next->second) {
            code.function = m_image.functionAt(code.begin);
            if (code.function != nullptr && code.unit->isGnuFortran && !code.isOptimised()) {
                functions.emplace(code.function, code);
            }
        }
    }
    for (const auto& [function, known] : functions) {
        for (const CallLine& call : callsAtOtherLines(m_image, *function)) {
            if (lacking.contains(call.line) && *function->rowAt(call.begin).file == path) {
                lines[call.line].push_back({.unit = known.unit,
                                            .file = known.file,
                                            .line = call.line,
                                            .begin = call.begin,
                                            .end = call.end,
                                            .isStatement = true});
                cutCallFromLaterLine(lines, *function, call);
            }
        }
    }
}

std::vector<std::string> LineTable::filesNamed(const std::string& name) const {
    std::vector<std::string> found;
    for (const auto& [path, file] : m_files) {
        if (name.empty() || pathEndsWith(path, name)) {
            found.push_back(path);
        }
    }
    const std::string base = std::filesystem::path(name).filename();
    const bool mayHaveMoved = found.empty() && name.starts_with('/') && !base.empty();
    return mayHaveMoved ? filesNamed(base) : found;
}

LineTable::Rows LineTable::executedAmong(const Rows& rows) const {
    std::map<Address, const Unit*> owners; // other units describe discarded copies
    Rows executed;
    for (Code code : rows) {
        code.function = m_image.functionAt(code.begin);
        if (code.function == nullptr || m_misplaced.contains(*code.function, code.begin)) {
            continue;
        }
        if (!isGenerated(code) && owners.try_emplace(code.entry(), code.unit).first->second == code.unit) {
            executed.push_back(code);
        }
    }
    return executed;
}

LineTable::Rows LineTable::firstCode(const std::string& path, int first, int last) const {
    const auto file = m_files.find(path);
    if (file == m_files.end()) {
        return {};
    }
    std::map<int, Rows>& lines = file->second.lines;
    if (!std::exchange(file->second.hasAllCalls, true) && source::isFortranFile(path)) {
        addCallsWithoutRows(path, lines);
    }
    Rows rows;
    for (auto line = lines.lower_bound(first); rows.empty() && line != lines.end() && line->first <= last;
         ++line) {
        rows = executedAmong(line->second);
    }
    return rows;
}

std::vector<LineTable::Rows> LineTable::allCode(const std::string& path, int first, int last) const {
    std::vector<Rows> all;
    for (Rows rows; !(rows = firstCode(path, first, last)).empty(); first = rows.front().line + 1) {
        all.push_back(rows);
    }
    return all;
}

} // namespace stopline::seek
