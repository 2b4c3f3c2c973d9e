#include "gdbmi/debuginfo/merged_calls.h"

#include "gdbmi/base/processor/final_jump.h"
#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::debuginfo {

namespace {

using CalleesByFile = std::map<std::string, std::vector<MergedCalls::Callees>>;

std::vector<MergedCalls::Callees> readCallees(const std::string& path) {
    const std::string text = isLibrarySource(path) ? std::string() : source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text));
    std::vector<MergedCalls::Callees> all;
    for (const source::Statement& statement : file.statementsByLine()) {
        MergedCalls::Callees one{.firstLine = statement.firstLine(), .lastLine = statement.lastLine()};
        for (std::size_t i = 1; i < statement.tokens.size(); ++i) {
            if (statement.tokens[i].text == "(") {
                one.names.insert(
                    source::Statement{statement.tokens.subspan(i - 1, 1), statement.ignoresCase}.code());
            }
        }
        if (!one.names.empty() && !statement.isDirective()) {
            all.push_back(std::move(one));
        }
    }
    return all;
}

/// The calls in the machine code of one function, and the rows of the statements that have calls.
class FunctionCalls {
  public:
    FunctionCalls(const ElfFile& file, Dwarf_Die function, Dwarf_Die unit, CalleesByFile& sources)
        : m_file(file), m_unit(unit), m_sources(sources) {
        readSites(function, 0);
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        for (std::ptrdiff_t next = 0;
             !m_sites.empty() && (next = dwarf_ranges(&function, next, &base, &begin, &end)) > 0;) {
            readRows(begin, end);
        }
    }

    /// The keys are return addresses.
    [[nodiscard]] std::map<std::uint64_t, MergedCalls::Entries> mergedCalls() const {
        std::set<std::pair<const MergedCalls::Callees*, std::string>> served;
        std::set<std::string> callees;
        for (const auto& [end, callee] : m_sites) {
            callees.insert(callee);
            if (const auto row = rowAt(end - 1); row != m_rows.end()) {
                served.emplace(row->second.statement, callee);
            }
        }
        std::map<std::uint64_t, MergedCalls::Entries> found;
        for (const auto& [begin, row] : m_rows) {
            if (row.statement == nullptr) {
                continue;
            }
            for (const std::string& name : row.statement->names) {
                const bool lacksCall = callees.contains(name) && !served.contains({row.statement, name}) &&
                                       !isInlined(*row.statement, name);
                if (!lacksCall) {
                    continue;
                }
                if (const std::uint64_t end = callReachedFrom(begin, name); end != 0) {
                    found[end].emplace(begin, row.line);
                } else if (const std::uint64_t target = branchIntoCall(row.end, name); target != 0) {
                    const std::uint64_t shared = callReachedFrom(target, name);
                    found[shared].emplace(begin, row.line);
                    found[shared].emplace(rowAt(target - 1)->first, rowAt(shared - 1)->second.line);
                }
            }
        }
        return found;
    }

  private:
    struct CodeRow {
        std::uint64_t end = 0;
        int line = 0;
        const MergedCalls::Callees* statement = nullptr; ///< It is null if the statement calls nothing.
    };
    using CodeRows = std::map<std::uint64_t, CodeRow>;

    // Only optimised code describes its calls.
    void readSites(Dwarf_Die scope, int depth) {
        constexpr int kMostNesting = 64;
        for (const Dwarf_Die child : depth < kMostNesting ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_inlined_subroutine) {
                m_inlined.emplace(nameOf(child), int(constantOf(child, DW_AT_call_line).value_or(0)));
            }
            if (tag == DW_TAG_inlined_subroutine || tag == DW_TAG_lexical_block) {
                readSites(child, depth + 1);
            } else if (tag == DW_TAG_call_site) {
                addSite(child, DW_AT_call_return_pc, DW_AT_call_origin);
            } else if (tag == DW_TAG_GNU_call_site) {
                addSite(child, DW_AT_low_pc, DW_AT_abstract_origin);
            }
        }
    }

    void addSite(Dwarf_Die site, unsigned returnAttribute, unsigned calleeAttribute) {
        const std::optional<Dwarf_Die> callee = referenceOf(site, calleeAttribute);
        const auto addressOf = [&site](unsigned name) {
            Dwarf_Attribute attribute;
            Dwarf_Addr address = 0;
            return dwarf_formaddr(dwarf_attr(&site, name, &attribute), &address) == 0 ? address : 0;
        };
        const std::uint64_t tailCall = addressOf(DW_AT_call_pc);
        const std::uint64_t end = tailCall != 0 ? tailCall + 1 : addressOf(returnAttribute);
        if (end != 0) {
            const std::string_view name = callee ? nameOf(*callee) : std::string_view();
            m_sites.emplace(end, name.substr(0, name.rfind("_f08")));
        }
    }

    void readRows(std::uint64_t begin, std::uint64_t end) {
        Dwarf_Lines* table = nullptr;
        std::size_t count = 0;
        if (dwarf_getsrclines(&m_unit, &table, &count) != 0) {
            return;
        }
        const auto addressOf = [table](std::size_t index) {
            Dwarf_Addr address = 0;
            dwarf_lineaddr(dwarf_onesrcline(table, index), &address);
            return address;
        };
        std::size_t first = 0;
        for (std::size_t last = count; first < last;) {
            const std::size_t middle = (first + last) / 2;
            if (addressOf(middle) < begin) {
                first = middle + 1;
            } else {
                last = middle;
            }
        }
        for (std::size_t i = first; i + 1 < count && addressOf(i) < end; ++i) {
            Dwarf_Line* row = dwarf_onesrcline(table, i);
            int line = 0;
            if (addressOf(i) < addressOf(i + 1) && dwarf_lineno(row, &line) == 0) {
                m_rows[addressOf(i)] = {.end = std::min(addressOf(i + 1), end),
                                        .line = line,
                                        .statement = statementAt(dwarf_linesrc(row, nullptr, nullptr), line)};
            }
        }
    }

    const MergedCalls::Callees* statementAt(const char* file, int line) {
        const auto [known, isNew] = m_files.try_emplace(file);
        if (isNew) {
            const std::string path = sourcePath(&m_unit, file);
            if (!m_sources.contains(path)) {
                m_sources.emplace(path, readCallees(path));
            }
            known->second = &m_sources.at(path);
        }
        const auto found =
            std::ranges::lower_bound(*known->second, line, {}, &MergedCalls::Callees::lastLine);
        return found != known->second->end() && found->firstLine <= line ? &*found : nullptr;
    }

    [[nodiscard]] CodeRows::const_iterator rowAt(std::uint64_t address) const {
        const auto later = m_rows.upper_bound(address);
        return later != m_rows.begin() && address < std::prev(later)->second.end ? std::prev(later)
                                                                                 : m_rows.end();
    }

    [[nodiscard]] bool isInlined(const MergedCalls::Callees& statement, const std::string& callee) const {
        return m_inlined.lower_bound({callee, statement.firstLine}) !=
               m_inlined.upper_bound({callee, statement.lastLine});
    }

    /// Returns the return address of the next call if that is one of `callee`, and otherwise 0. Until control
    /// has jumped, it must stay in statements with such a call, since single instructions can be moved far.
    [[nodiscard]] std::uint64_t callReachedFrom(std::uint64_t code, const std::string& callee) const {
        constexpr int kMostRows = 32;
        bool hasJumped = false;
        for (int i = 0; i < kMostRows && rowAt(code) != m_rows.end(); ++i) {
            const CodeRow& row = rowAt(code)->second;
            if (!hasJumped && (row.statement == nullptr || !row.statement->names.contains(callee))) {
                return 0;
            }
            if (const auto site = m_sites.upper_bound(code);
                site != m_sites.end() && site->first <= row.end) {
                return site->second == callee ? site->first : 0;
            }
            const std::uint64_t target =
                processor::finalJumpTarget(m_file.bytesAt(code, row.end - code), code);
            hasJumped = hasJumped || target != 0;
            code = target != 0 ? target : row.end;
        }
        return 0;
    }

    /// A statement's own arguments can be prepared before its test, which then jumps into the middle of
    /// another statement with that call. Returns the target if the row at `code` ends in such a jump, or 0.
    [[nodiscard]] std::uint64_t branchIntoCall(std::uint64_t code, const std::string& callee) const {
        const auto test = rowAt(code);
        if (test == m_rows.end()) {
            return 0;
        }
        const std::uint64_t target =
            processor::finalBranchTarget(m_file.bytesAt(code, test->second.end - code), code);
        const bool isInMiddle = target != 0 && callReachedFrom(target, callee) != 0 &&
                                rowAt(target - 1) != m_rows.end() &&
                                rowAt(target - 1)->second.statement == rowAt(target)->second.statement;
        return isInMiddle ? target : 0;
    }

    const ElfFile& m_file;
    Dwarf_Die m_unit;
    CalleesByFile& m_sources;
    std::map<const char*, const std::vector<MergedCalls::Callees>*> m_files;
    std::map<std::uint64_t, std::string> m_sites;    ///< It has the callees by the return addresses.
    std::set<std::pair<std::string, int>> m_inlined; ///< It has the callees with the lines of their calls.
    CodeRows m_rows;
};

} // namespace

MergedCalls::Entries MergedCalls::entriesOf(std::uint64_t address) {
    const std::optional<Dwarf_Die> function = m_lines.functionOf(address);
    const std::optional<Dwarf_Die> unit = m_lines.unitOf(address);
    if (function && unit && m_examined.insert(function->addr).second) {
        m_entries.merge(FunctionCalls(m_file, *function, *unit, m_sources).mergedCalls());
    }
    const auto found = m_entries.find(address + 1);
    return found != m_entries.end() ? found->second : Entries();
}

} // namespace stopline::debuginfo
