#include "replay/seeker/questions/lines/source_index.h"

#include "gdbmi/debuginfo/statements.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/line_code.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/expression/types.h"
#include "replay/seeker/mechanisms/search/code_map.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>

namespace stopline::seek {

namespace {

bool hasFunctionName(Dwarf_Die function, std::string wanted, bool isFortran) {
    if (isFortran) {
        std::ranges::transform(wanted, wanted.begin(), [](unsigned char c) { return char(std::tolower(c)); });
        if (wanted == "main") {
            return names::attributeOf(function, DW_AT_main_subprogram).has_value();
        }
    }
    const std::string own(names::nameOf(function));
    const std::string plain = own.starts_with("operator") ? own : own.substr(0, own.find('<'));
    if (wanted == own || wanted == plain) {
        return true;
    }
    return wanted.ends_with("::" + own) && ("::" + names::qualifiedNameOf(function)).ends_with("::" + wanted);
}

std::vector<Dwarf_Die> functionsOfUnit(Dwarf_Die unit) {
    std::vector<Dwarf_Die> all;
    const auto add = [](Dwarf_Die* function, void* list) {
        static_cast<std::vector<Dwarf_Die>*>(list)->push_back(*function);
        return int(DWARF_CB_OK);
    };
    dwarf_getfuncs(&unit, add, &all, 0);
    return all;
}

bool onlyMovesData(const flow::Instruction& instruction) {
    const auto isLoad = [](const flow::Flow& one) {
        return one.operation == flow::Operation::Copy && flow::isRegister(one.to.at);
    };
    const bool clears = instruction.name.find("xor") != std::string::npos &&
                        instruction.arguments.size() > 1 &&
                        instruction.arguments.front().base == instruction.arguments.back().base;
    return instruction.branch == flow::Instruction::Branch::None &&
           (clears || instruction.name == "lea" || std::ranges::all_of(flow::flowsOf(instruction), isLoad));
}

/// The loop that repeats an `omp atomic` update of a real number begins in this code.
bool retriesAtomicUpdate(const ProcessMemory& memory, Address begin, Address end) {
    constexpr Address kMostBytes = 64;
    CodeMap code;
    bool exchanges = false;
    for (const flow::Instruction* one = code.at(memory, begin);
         one != nullptr && one->address < end + kMostBytes; one = code.at(memory, one->next)) {
        exchanges = exchanges || one->name == "cmpxchg";
        if (one->branch == flow::Instruction::Branch::Jump) {
            return exchanges && begin < one->target() && one->target() < end;
        }
    }
    return false;
}

} // namespace

bool pathEndsWith(const std::string& path, const std::string& name) {
    const std::string normal = std::filesystem::path(name).lexically_normal();
    return path == normal || path.ends_with('/' + normal);
}

SourceIndex::SourceIndex(ProgramImage& image, int checkpoint, const std::function<void()>& tick)
    : m_image(image), m_memory(checkpoint), m_tick(tick), m_misplaced(checkpoint) {
    for (Dwfl_Module* module : image.ownModules()) {
        Dwarf_Addr bias = 0;
        for (Dwarf_Die* unit = nullptr; (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
            tick();
            const Dwarf_Die content = debuginfo::contentOf(*unit).value_or(*unit);
            m_units.push_back({{module, 0, bias}, content, expression::marksStatements(content)});
            readRows(*unit);
        }
    }
}

void SourceIndex::readRows(Dwarf_Die skeleton) {
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    dwarf_getsrclines(&skeleton, &table, &count);
    const std::filesystem::path directory = names::textOf(skeleton, DW_AT_comp_dir);
    std::map<const char*, std::map<int, std::vector<Code>>*> files; // null for those of libraries
    for (std::size_t i = 0; i + 1 < count; ++i) {
        Dwarf_Line* row = dwarf_onesrcline(table, i);
        const char* name = dwarf_linesrc(row, nullptr, nullptr);
        int line = 0;
        bool ends = false;
        dwarf_lineno(row, &line);
        dwarf_lineendsequence(row, &ends);
        if (name == nullptr || line == 0 || ends) {
            continue;
        }
        const auto [file, isNew] = files.try_emplace(name);
        if (isNew) {
            const std::string path = (directory / name).lexically_normal();
            file->second = debuginfo::isLibrarySource(path) ? nullptr : &m_files[path];
        }
        if (file->second != nullptr) {
            Code& code = (*file->second)[line].emplace_back(Code{.unit = m_units.size() - 1});
            dwarf_lineaddr(row, &code.begin);
            dwarf_lineaddr(dwarf_onesrcline(table, i + 1), &code.end);
            dwarf_linecol(row, &code.column);
            dwarf_linebeginstatement(row, &code.isStatement);
            code.begin += m_units.back().point.bias;
            code.end += m_units.back().point.bias;
        }
    }
}

std::vector<std::string> SourceIndex::filesNamed(const std::string& name) const {
    std::vector<std::string> found;
    for (const auto& [path, lines] : m_files) {
        if (name.empty() || pathEndsWith(path, name)) {
            found.push_back(path);
        }
    }
    const std::string base = std::filesystem::path(name).filename();
    return found.empty() && name.starts_with('/') && !base.empty() ? filesNamed(base)
                                                                   : found; // sources can move
}

std::vector<SourceIndex::Definition> SourceIndex::functionsNamed(const std::string& name) const {
    using Head = std::pair<std::string, int>;
    std::set<Head> heads;
    std::map<Head, Definition> found;
    for (const Unit& unit : m_units) {
        m_tick();
        for (Dwarf_Die function : functionsOfUnit(unit.die)) {
            const Head head(std::filesystem::path(names::fileOf(function)).lexically_normal(),
                            names::lineOf(function));
            const bool isFortran = source::isFortranFile(head.first);
            const bool isGenerated = dwarf_hasattr_integrate(&function, DW_AT_artificial) != 0 ||
                                     (isFortran && names::nameOf(function) == "main" &&
                                      !names::attributeOf(function, DW_AT_main_subprogram));
            if (isGenerated || !m_files.contains(head.first)) {
                continue;
            }
            heads.insert(head);
            if (!name.empty() && !hasFunctionName(function, name, isFortran)) {
                continue;
            }
            Definition& one = found
                                  .try_emplace(head, Definition{std::string(names::nameOf(function)),
                                                                head.first, head.second})
                                  .first->second;
            Dwarf_Addr base = 0;
            Dwarf_Addr begin = 0;
            Dwarf_Addr end = 0;
            if (dwarf_ranges(&function, 0, &base, &begin, &end) > 0 &&
                m_image.functionAt(begin + unit.point.bias) != nullptr) {
                one.entries.insert(begin + unit.point.bias);
            }
        }
    }
    std::vector<Definition> all;
    for (auto& [head, one] : found) {
        if (const auto next = heads.upper_bound(head); next != heads.end() && next->first == one.file) {
            one.last = next->second - 1;
        }
        all.push_back(one);
    }
    return all;
}

bool SourceIndex::isOptimised(const Code& code, const std::string& file, int line) const {
    const Unit& unit = m_units[code.unit];
    if (!unit.isOptimised) {
        expression::CodePoint point = unit.point;
        point.address = code.begin;
        if (const auto scope = expression::Scope::at(point, unit.die, file, line)) {
            unit.isOptimised = scope->optimised;
        }
    }
    return unit.isOptimised.value_or(true);
}

std::uint64_t SourceIndex::busiestWork(const std::vector<const Code*>& rows,
                                       const scan::CodeCounts& counts) const {
    std::set<std::uint64_t> seen;
    for (const Code* row : rows) {
        seen.insert(counts.mostIn(row->begin, std::max(row->end, row->begin + 1)));
    }
    if (seen.size() == 1) {
        return *seen.begin();
    }
    CodeMap code;
    std::map<bool, std::uint64_t> busiest; // by whether it is work
    for (const Code* row : rows) {
        for (const flow::Instruction* one = code.at(m_memory, row->begin);
             one != nullptr && one->address < row->end; one = code.at(m_memory, one->next)) {
            std::uint64_t& most = busiest[!onlyMovesData(*one)];
            most = std::max(most, counts.at(one->address));
        }
    }
    return busiest.empty() ? *seen.rbegin() : busiest.rbegin()->second;
}

// In each function, the line counts as often as its busiest instruction. Where GCC marks each copy of an
// optimised statement, the copies add up instead.
std::optional<LineCount> SourceIndex::countLine(const std::string& file, int line,
                                                const scan::CodeCounts& counts) const {
    struct InFunction {
        std::size_t unit = 0;      ///< other units describe discarded copies
        std::uint64_t busiest = 0; ///< in unoptimised code
        std::vector<const Code*> optimised = {};
        std::map<int, std::uint64_t> marks = {}; ///< by column
    };
    std::map<Address, InFunction> functions;
    LineCount result{line};
    for (const Code& code : m_files.at(file).at(line)) {
        const Function* function = m_image.functionAt(code.begin);
        if (function == nullptr || m_misplaced.contains(*function, code.begin) ||
            (function->symbol == "main" && source::isFortranFile(file))) {
            continue;
        }
        const Address entry = function->hotPart != 0 ? function->hotPart : function->begin;
        InFunction& own = functions.try_emplace(entry, InFunction{code.unit}).first->second;
        if (own.unit != code.unit) {
            continue;
        }
        const bool optimised = isOptimised(code, file, line);
        result.isBlurred = result.isBlurred || optimised;
        if (!optimised) {
            const Address end = m_misplaced.ownEnd(m_image, *function, code.begin, code.end);
            std::uint64_t count = counts.mostIn(code.begin, std::max(end, code.begin + 1));
            if (count > counts.at(code.begin) && retriesAtomicUpdate(m_memory, code.begin, end)) {
                count = counts.at(code.begin);
            }
            own.busiest = std::max(own.busiest, count);
            continue;
        }
        own.optimised.push_back(&code);
        if (m_units[code.unit].marksStatements && code.isStatement) {
            own.marks[code.column] += counts.at(code.begin);
        }
    }
    for (const auto& [entry, own] : functions) {
        const auto most = std::ranges::max_element(own.marks, {}, [](const auto& one) { return one.second; });
        if (most != own.marks.end()) {
            result.count += most->second;
        } else {
            result.count += own.optimised.empty() ? own.busiest : busiestWork(own.optimised, counts);
        }
    }
    return functions.empty() ? std::nullopt : std::optional(result);
}

std::vector<LineCount> SourceIndex::countLines(const LineRange& lines, const scan::CodeCounts& counts) const {
    m_tick();
    std::vector<LineCount> all;
    if (const auto file = m_files.find(lines.file); file != m_files.end()) {
        for (auto one = file->second.lower_bound(lines.first);
             one != file->second.end() && one->first <= lines.last; ++one) {
            if (const auto count = countLine(lines.file, one->first, counts)) {
                all.push_back(*count);
            }
        }
    }
    return all;
}

std::vector<Spot> SourceIndex::statementsBeside(Address address) const {
    const Function* function = m_image.functionAt(address);
    std::vector<Spot> all;
    if (function == nullptr) {
        return all;
    }
    for (const Definition& one : functionsNamed({})) {
        const auto& lines = m_files.at(one.file);
        std::vector<Spot> starts;
        bool isCurrent = false;
        for (auto line = lines.lower_bound(one.first); line != lines.end() && line->first <= one.last;
             ++line) {
            const auto isInside = [function](const Code& code) {
                return function->begin <= code.begin && code.begin < function->end;
            };
            const bool hasStart = std::ranges::any_of(
                line->second, [&](const Code& code) { return code.isStatement && isInside(code); });
            for (const Code& code : line->second) {
                if (code.begin == address || (code.begin < address && address < code.end)) {
                    isCurrent = isOptimised(code, one.file, line->first);
                }
                if (isInside(code) && (hasStart ? code.isStatement : code.begin < code.end)) {
                    starts.push_back({{}, 0, code.begin, one.file, line->first, one.name});
                }
            }
        }
        if (isCurrent) {
            all.insert(all.end(), starts.begin(), starts.end());
        }
    }
    return all;
}

std::set<const Function*> SourceIndex::functionsWith(const LineRange& lines) const {
    std::set<const Function*> functions;
    if (const auto file = m_files.find(lines.file); file != m_files.end()) {
        for (auto one = file->second.lower_bound(lines.first);
             one != file->second.end() && one->first <= lines.last; ++one) {
            for (const Code& code : one->second) {
                functions.insert(m_image.functionAt(code.begin));
            }
        }
    }
    functions.erase(nullptr);
    return functions;
}

} // namespace stopline::seek
