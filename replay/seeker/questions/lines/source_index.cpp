#include "replay/seeker/questions/lines/source_index.h"

#include "gdbmi/source/source_file.h"
#include "replay/seeker/questions/lines/line_count.h"

#include <algorithm>
#include <dwarf.h>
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

} // namespace

std::vector<SourceIndex::Definition> SourceIndex::functionsNamed(const std::string& name) const {
    using Head = std::pair<std::string, int>;
    std::set<Head> heads;
    std::map<Head, Definition> found;
    for (const LineTable::Unit& unit : m_lines.table().units()) {
        m_tick();
        for (Dwarf_Die function : functionsOfUnit(unit.content)) {
            const Head head(std::filesystem::path(names::fileOf(function)).lexically_normal(),
                            names::lineOf(function));
            const bool isFortran = source::isFortranFile(head.first);
            const bool isGenerated = dwarf_hasattr_integrate(&function, DW_AT_artificial) != 0 ||
                                     (isFortran && names::nameOf(function) == "main" &&
                                      !names::attributeOf(function, DW_AT_main_subprogram));
            if (isGenerated || !m_lines.table().hasFile(head.first)) {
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
                m_image.functionAt(begin + unit.bias) != nullptr) {
                one.entries.insert(begin + unit.bias);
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

std::vector<LineCount> SourceIndex::countLines(const LineRange& lines, const scan::CodeCounts& counts) const {
    std::vector<LineCount> all;
    for (const LineTable::Rows& rows : m_lines.table().allCode(lines.file, lines.first, lines.last)) {
        m_tick();
        all.push_back(countLine(m_lines, rows, counts));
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
        std::vector<Spot> starts;
        bool isCurrent = false;
        for (LineTable::Rows& rows : m_lines.table().allCode(one.file, one.first, one.last)) {
            std::erase_if(rows,
                          [function](const LineTable::Code& code) { return code.function != function; });
            const bool hasStart = std::ranges::any_of(rows, &LineTable::Code::isStatement);
            for (const LineTable::Code& code : rows) {
                if (code.begin == address || (code.begin < address && address < code.end)) {
                    isCurrent = code.isOptimised();
                }
                if (code.isStatement || !hasStart) {
                    starts.push_back({{}, 0, code.begin, one.file, code.line, one.name});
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
    for (const LineTable::Rows& rows : m_lines.table().allCode(lines.file, lines.first, lines.last)) {
        for (const LineTable::Code& code : rows) {
            functions.insert(code.function);
        }
    }
    return functions;
}

} // namespace stopline::seek
