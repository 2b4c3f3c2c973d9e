#include "gdbmi/debuginfo/dwarf_lines.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/function_names.h"

#include <dwarf.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

namespace stopline::debuginfo {

namespace {

constexpr int kDeepest =
    64; // nesting of functions, blocks and inlined calls; beyond that the input is damaged

constexpr int kFortran18 = 0x2d; // DW_LANG_Fortran18, which older versions of dwarf.h lack

bool isC(Dwarf_Die* unit) {
    switch (dwarf_srclang(unit)) {
    case DW_LANG_C89:
    case DW_LANG_C:
    case DW_LANG_C99:
    case DW_LANG_C11:
        return true;
    default:
        return false;
    }
}

const char* stringOf(Dwarf_Die* die, unsigned attribute) {
    Dwarf_Attribute found;
    return dwarf_formstring(dwarf_attr_integrate(die, attribute, &found));
}

/// What has to stand before the name of a function that is declared at `die`: "outer::(anonymous
/// namespace)::" for C++, "heat::" for a module procedure of Fortran, "simulate::" for one contained in
/// another.
std::string scopeOf(Dwarf_Die* die) {
    Dwarf_Die unit;
    if (dwarf_diecu(die, &unit, nullptr, nullptr) == nullptr || isC(&unit)) {
        return {};
    }
    Dwarf_Die* scopes = nullptr;
    const int count = dwarf_getscopes_die(die, &scopes);
    const std::unique_ptr<Dwarf_Die, void (*)(void*)> owner(scopes, std::free);
    const bool fortran = isFortranUnit(&unit);
    std::string result;
    for (int i = 1; i < count; ++i) {
        const char* name = dwarf_diename(&scopes[i]);
        switch (dwarf_tag(&scopes[i])) {
        case DW_TAG_namespace:
            result.insert(0, std::string(name == nullptr ? "(anonymous namespace)" : name) + "::");
            break;
        case DW_TAG_class_type:
        case DW_TAG_structure_type:
        case DW_TAG_union_type:
        case DW_TAG_module:
            result.insert(0, name == nullptr ? std::string() : std::string(name) + "::");
            break;
        case DW_TAG_subprogram:
            result.insert(0, !fortran || name == nullptr ? std::string() : std::string(name) + "::");
            break;
        default:
            break;
        }
    }
    return result;
}

/// The line table's entry for an address. Code that the compiler made up has line 0: then the line before it.
CodeLine lineAt(Dwarf_Die* unit, std::uint64_t address) {
    CodeLine result;
    Dwarf_Line* line = dwarf_getsrc_die(unit, address);
    int number = 0;
    if (line == nullptr || dwarf_lineno(line, &number) != 0) {
        return result;
    }
    if (number == 0) {
        for (const LineRow& row : lineRowsOf(unit)) {
            if (row.address <= address && (row.endsSequence || row.line > 0)) {
                result.line = row.endsSequence ? 0 : row.line;
                result.file = sourcePath(unit, row.file);
            }
        }
        if (result.line > 0) {
            return result;
        }
    }
    result.file = sourcePath(unit, dwarf_linesrc(line, nullptr, nullptr));
    result.line = number;
    return result;
}

LineRow rowOfTable(Dwarf_Lines* lines, std::size_t number) {
    Dwarf_Line* line = dwarf_onesrcline(lines, number);
    LineRow row;
    dwarf_lineendsequence(line, &row.endsSequence);
    dwarf_lineaddr(line, &row.address);
    dwarf_lineno(line, &row.line);
    dwarf_linebeginstatement(line, &row.statement);
    dwarf_linediscriminator(line, &row.discriminator);
    row.file = dwarf_linesrc(line, nullptr, nullptr);
    return row;
}

/// Visits the rows up to an address, the last one first, until `visit` returns false.
template <typename Visit>
void forEachRowBack(Dwarf_Die* unit, std::uint64_t address, Visit visit) {
    Dwarf_Lines* lines = nullptr;
    std::size_t count = 0;
    count = dwarf_getsrclines(unit, &lines, &count) == 0 ? count : 0;
    std::size_t end = 0;
    while (end < count) {
        const std::size_t middle = (end + count) / 2;
        rowOfTable(lines, middle).address <= address ? end = middle + 1 : count = middle;
    }
    while (end > 0 && !rowOfTable(lines, end - 1).endsSequence && visit(rowOfTable(lines, end - 1))) {
        --end;
    }
}

} // namespace

std::string sourcePath(Dwarf_Die* unit, const char* text) {
    if (text == nullptr) {
        return {};
    }
    const std::filesystem::path directory(
        stringOf(unit, DW_AT_comp_dir) != nullptr ? stringOf(unit, DW_AT_comp_dir) : "");
    const std::filesystem::path path = directory.is_absolute() ? directory / text : text;
    const std::filesystem::path normal = path.lexically_normal();
    // ".." leads elsewhere after a symbolic link.
    std::error_code error;
    const bool linked = normal != path && !exists(normal, error) && exists(path, error);
    return (linked ? weakly_canonical(path, error) : normal).string();
}

bool isFortranUnit(Dwarf_Die* unit) {
    const int language = dwarf_srclang(unit);
    return language == DW_LANG_Fortran77 || language == DW_LANG_Fortran90 || language == DW_LANG_Fortran95 ||
           language == DW_LANG_Fortran03 || language == DW_LANG_Fortran08 || language == kFortran18;
}

std::vector<LineRow> lineRowsOf(Dwarf_Die* unit) {
    Dwarf_Lines* lines = nullptr;
    std::size_t count = 0;
    std::vector<LineRow> rows(dwarf_getsrclines(unit, &lines, &count) == 0 ? count : 0);
    for (std::size_t i = 0; i < rows.size(); ++i) {
        rows[i] = rowOfTable(lines, i);
    }
    return rows;
}

DwarfLines::DwarfLines(Dwarf* dwarf) {
    Dwarf_CU* unit = nullptr;
    Dwarf_Half version = 0;
    std::uint8_t type = 0;
    Dwarf_Die root;
    Dwarf_Die split;
    while (dwarf_get_units(dwarf, unit, &unit, &version, &type, &root, &split) == 0) {
        if (type == DW_UT_compile) {
            addUnit(root, root);
        } else if (type == DW_UT_skeleton) {
            addUnit(root, split.addr != nullptr ? split : root);
        }
    }
    std::sort(m_ranges.begin(), m_ranges.end(),
              [](const Range& a, const Range& b) { return a.begin < b.begin; });
}

// The ranges of the units themselves are used, not .debug_aranges: some compilers do not write that section.
void DwarfLines::addUnit(Dwarf_Die root, Dwarf_Die content) {
    const std::size_t number = m_units.size();
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    std::ptrdiff_t offset = 0;
    bool any = false;
    while ((offset = dwarf_ranges(&root, offset, &base, &begin, &end)) > 0) {
        if (begin < end) {
            m_ranges.push_back({begin, end, number});
            any = true;
        }
    }
    if (any) {
        m_units.push_back({root, content});
    }
}

std::optional<std::size_t> DwarfLines::unitAt(std::uint64_t address) {
    auto range = std::upper_bound(m_ranges.begin(), m_ranges.end(), address,
                                  [](std::uint64_t value, const Range& r) { return value < r.begin; });
    if (range == m_ranges.begin() || (--range)->end <= address) {
        return std::nullopt;
    }
    const std::size_t number = range->unit;
    if (!m_units[number].indexed) {
        indexFunctions(number);
    }
    return number;
}

std::optional<Dwarf_Die> DwarfLines::functionOf(std::uint64_t address) {
    const auto unit = unitAt(address);
    const Function* function = unit ? functionAt(address, *unit) : nullptr;
    return function != nullptr ? std::optional(function->die) : std::nullopt;
}

std::optional<Dwarf_Die> DwarfLines::unitOf(std::uint64_t address) {
    const auto unit = unitAt(address);
    return unit ? std::optional(m_units[*unit].root) : std::nullopt;
}

const PassedLines& DwarfLines::passedLines(std::size_t unit) {
    std::optional<PassedLines>& passed = m_units[unit].passed;
    return passed ? *passed : passed.emplace(m_units[unit].root, m_sources);
}

std::optional<DwarfLines::Scope> DwarfLines::dropPassed(std::vector<Scope>& scopes, std::size_t unit) {
    std::optional<Scope> dropped;
    for (; scopes.size() > 1 && scopes.back().callLine > 0; scopes.pop_back()) {
        const Dwarf_Die function = scopes.back().die;
        if (!passedLines(unit).contains(
                definingFile(function, &m_units[unit].root),
                static_cast<int>(constantOf(function, DW_AT_decl_line).value_or(0)))) {
            break;
        }
        dropped = scopes.back();
    }
    return dropped;
}

std::optional<CodeLine> DwarfLines::at(std::uint64_t address) {
    return unitAt(address) ? std::optional(statementsAt(address).own) : std::nullopt;
}

Statements DwarfLines::statementsAt(std::uint64_t address) {
    const auto unit = unitAt(address);
    if (!unit) {
        return {};
    }
    Dwarf_Die* root = &m_units[*unit].root;
    Statements found{lineAt(root, address)};
    const Function* function = functionAt(address, *unit);
    if (function == nullptr) {
        return found;
    }
    std::vector<Scope> scopes = scopesAt(*function, root, address);
    const std::size_t depth = scopes.size();
    const auto call = dropPassed(scopes, *unit);
    // A function that is passed over elsewhere has its own lines in a copy that is not inlined.
    const std::string ownFile = definingFile(function->die, root);
    const auto ownLine = static_cast<int>(constantOf(function->die, DW_AT_decl_line).value_or(0));
    const auto isPassed = [&](const std::string& file, int line) {
        return line == 0 || (passedLines(*unit).contains(file, line) &&
                             (file != ownFile || !passedLines(*unit).contains(ownFile, ownLine)));
    };
    CodeLine& own = found.own;
    if (call) {
        own = {call->callFile, call->callLine, {}};
    }
    bool foreign = !call && own.line != 0 && isPassed(own.file, own.line);
    forEachRowBack(root, address, [&](const LineRow& row) {
        if (row.address < function->begin || (row.address != address && !foreign)) {
            return false;
        }
        if (const CodeLine line{sourcePath(root, row.file), row.line, {}}; !isPassed(line.file, line.line)) {
            own = std::exchange(foreign, false) ? line : own;
            if (row.address == address && row.statement) {
                found.starts.insert(found.starts.begin(), line);
            }
        }
        return true;
    });
    found.passedFrames = static_cast<int>(depth - scopes.size());
    own.function = nameOf(&scopes.back().die);
    for (std::size_t i = scopes.size() - 1; i > 0; --i) {
        own.callers.push_back({scopes[i].callFile, scopes[i].callLine, nameOf(&scopes[i - 1].die)});
    }
    return found;
}

DwarfLines::LineRun DwarfLines::runAt(std::uint64_t address) {
    const auto unit = unitAt(address);
    const Function* function = unit ? functionAt(address, *unit) : nullptr;
    if (function == nullptr) {
        return {address, 0, true};
    }
    Dwarf_Die* root = &m_units[*unit].root;
    const char* producer = stringOf(&m_units[*unit].content, DW_AT_producer);
    const std::string_view options = producer != nullptr ? producer : "";
    const std::size_t level = options.rfind(" -O");
    LineRun run{function->begin, 0, level != std::string_view::npos && options.substr(level, 4) != " -O0"};
    int line = 0;
    for (const LineRow& row : lineRowsOf(root)) {
        if (row.address >= function->begin && row.address <= address && !row.endsSequence && row.line != line) {
            run.begin = row.address;
            run.lineBefore = std::exchange(line, row.line);
        }
    }
    return run;
}

std::vector<Dwarf_Die> DwarfLines::functionsAt(std::uint64_t address) {
    const auto unit = unitAt(address);
    const Function* function = unit ? functionAt(address, *unit) : nullptr;
    if (function == nullptr) {
        return {};
    }
    std::vector<Scope> scopes = scopesAt(*function, &m_units[*unit].root, address);
    dropPassed(scopes, *unit);
    std::vector<Dwarf_Die> functions;
    std::ranges::transform(scopes, std::back_inserter(functions), &Scope::die);
    return functions;
}

std::vector<std::uint64_t> DwarfLines::inlinedCalls(std::uint64_t address) {
    std::vector<Dwarf_Die> scopes = functionsAt(address);
    std::vector<std::uint64_t> entries;
    for (std::size_t i = 1; i < scopes.size(); ++i) {
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        for (std::ptrdiff_t offset = 0;
             begin == end && (offset = dwarf_ranges(&scopes[i], offset, &base, &begin, &end)) > 0;) {
        }
        entries.push_back(begin);
    }
    return entries;
}

void DwarfLines::indexFunctions(std::size_t unit) {
    m_units[unit].indexed = true;
    Dwarf_Die root = m_units[unit].content;
    indexChildren(unit, &root, 0);
    // Small units are the rule; sorting all again at each new unit keeps the search simple.
    std::sort(m_functions.begin(), m_functions.end(),
              [](const Function& a, const Function& b) { return a.begin < b.begin; });
}

void DwarfLines::indexChildren(std::size_t unit, Dwarf_Die* parent, int depth) {
    Dwarf_Die child;
    if (depth > kDeepest || dwarf_child(parent, &child) != 0) {
        return;
    }
    do {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_subprogram) {
            Dwarf_Addr base = 0;
            Dwarf_Addr begin = 0;
            Dwarf_Addr end = 0;
            std::ptrdiff_t offset = 0;
            while ((offset = dwarf_ranges(&child, offset, &base, &begin, &end)) > 0) {
                if (begin < end) {
                    m_functions.push_back({begin, end, unit, child});
                }
            }
        }
        // Functions live in these; a procedure that is contained in another one is a child of it.
        if (tag == DW_TAG_namespace || tag == DW_TAG_module || tag == DW_TAG_subprogram ||
            tag == DW_TAG_lexical_block) {
            indexChildren(unit, &child, depth + 1);
        }
    } while (dwarf_siblingof(&child, &child) == 0);
}

const DwarfLines::Function* DwarfLines::functionAt(std::uint64_t address, std::size_t unit) const {
    auto next = std::upper_bound(m_functions.begin(), m_functions.end(), address,
                                 [](std::uint64_t value, const Function& f) { return value < f.begin; });
    // Ranges of functions do not overlap, except where the linker discarded some and left them at low
    // addresses.
    for (int tries = 0; next != m_functions.begin() && tries < kDeepest; ++tries) {
        --next;
        if (address < next->end && next->unit == unit) {
            return &*next;
        }
    }
    return nullptr;
}

std::vector<DwarfLines::Scope> DwarfLines::scopesAt(const Function& function, Dwarf_Die* root, std::uint64_t address) {
    std::vector<Scope> scopes{{function.die, {}, 0}};
    Dwarf_Die parent = function.die;
    Dwarf_Die unit;
    Dwarf_Files* files = nullptr;
    if (dwarf_diecu(&parent, &unit, nullptr, nullptr) != nullptr) {
        std::size_t count = 0;
        if (dwarf_getsrcfiles(&unit, &files, &count) != 0) {
            files = nullptr;
        }
    }
    for (int depth = 0; depth < kDeepest; ++depth) {
        Dwarf_Die child;
        bool found = false;
        if (dwarf_child(&parent, &child) != 0) {
            break;
        }
        do {
            const int tag = dwarf_tag(&child);
            if ((tag != DW_TAG_inlined_subroutine && tag != DW_TAG_lexical_block) ||
                dwarf_haspc(&child, address) <= 0) {
                continue;
            }
            if (tag == DW_TAG_inlined_subroutine) {
                Dwarf_Attribute attribute;
                Dwarf_Word file = 0;
                Dwarf_Word line = 0;
                Scope scope{child, {}, 0};
                if (files != nullptr &&
                    dwarf_formudata(dwarf_attr(&child, DW_AT_call_file, &attribute), &file) == 0 &&
                    dwarf_formudata(dwarf_attr(&child, DW_AT_call_line, &attribute), &line) == 0) {
                    scope.callFile = sourcePath(root, dwarf_filesrc(files, file, nullptr, nullptr));
                    scope.callLine = static_cast<int>(line);
                }
                scopes.push_back(scope);
            }
            parent = child;
            found = true;
            break;
        } while (dwarf_siblingof(&child, &child) == 0);
        if (!found) {
            break;
        }
    }
    return scopes;
}

std::string DwarfLines::nameOf(Dwarf_Die* die) {
    // Linkage names are missing where nothing outside the file may link: then the enclosing scopes give the
    // name.
    const char* linkage = stringOf(die, DW_AT_linkage_name);
    if (linkage == nullptr) {
        linkage = stringOf(die, DW_AT_MIPS_linkage_name);
    }
    if (linkage != nullptr && linkage[0] == '_' && linkage[1] == 'Z') {
        return readableFunctionName(linkage);
    }
    const char* name = stringOf(die, DW_AT_name);
    if (name == nullptr) {
        return linkage == nullptr ? std::string() : readableFunctionName(linkage);
    }
    Dwarf_Die declaration = *die;
    for (const unsigned reference : {DW_AT_abstract_origin, DW_AT_specification}) {
        Dwarf_Attribute attribute;
        Dwarf_Die target;
        if (dwarf_formref_die(dwarf_attr(&declaration, reference, &attribute), &target) != nullptr) {
            declaration = target;
        }
    }
    const auto [scope, isNew] = m_scopeNames.try_emplace(declaration.addr);
    if (isNew) {
        scope->second = scopeOf(&declaration);
    }
    return scope->second + name;
}

} // namespace stopline::debuginfo
