#include "replay/seeker/mechanisms/expression/statement_order.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/expression/uncompiled_lines.h"
#include "replay/seeker/mechanisms/expression/unused_arguments.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <algorithm>
#include <dwarf.h>
#include <filesystem>

namespace stopline::expression {

namespace {

/// Calls `visit` with the begin and the end of each part of its code.
template <typename Visitor>
void forEachRange(Dwarf_Die entry, std::uint64_t bias, const Visitor& visit) {
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&entry, next, &base, &begin, &end)) > 0;) {
        visit(begin + bias, end + bias);
    }
}

/// A debugger reads it from its memory. That can also be a slot that a list of locations names too early.
bool isReadFromMemory(const AssignedName& name, const names::Meaning& meaning, const Scope& scope) {
    if (name.indirect || meaning.kind != names::Meaning::Kind::Local || meaning.address != 0) {
        return true;
    }
    const auto location = attributeOf(meaning.entry, DW_AT_location);
    const auto type = debuginfo::plainTypeOf(meaning.entry);
    const auto isAddress = [&scope](const LocationRange& range) {
        return range.begin.first <= scope.point.address && scope.point.address < range.end.first &&
               !range.computed && !range.isRegister;
    };
    return location &&
           (location->form == DW_FORM_exprloc || (type && tagOf(*type) == DW_TAG_reference_type) ||
            std::ranges::any_of(rangesOf(meaning.entry, scope.point.bias), isAddress));
}

/// Without a mark, the stop can follow the place at which a statement has given a real variable its value as
/// a formula. Only the instructions of that formula are still to come.
bool hasFormulaAtStop(const AssignedName& name, const names::Meaning& meaning, const Scope& scope) {
    const auto type = meaning.kind == names::Meaning::Kind::Local && !name.indirect
                          ? debuginfo::plainTypeOf(meaning.entry)
                          : std::nullopt;
    const auto isFormula = [&scope](const LocationRange& range) {
        return range.begin.first <= scope.point.address && scope.point.address < range.end.first &&
               range.computed && !range.registers.empty();
    };
    return type && constantOf(*type, DW_AT_encoding) == std::uint64_t{DW_ATE_float} &&
           std::ranges::any_of(rangesOf(meaning.entry, scope.point.bias), isFormula);
}

bool hasRows(const std::set<int>& lines, const source::Statement& statement) {
    return lines.lower_bound(statement.firstLine()) != lines.upper_bound(statement.lastLine());
}

/// The compiler has moved the statement into the function of an OpenMP region, which is complete when its
/// call returns.
bool isInOtherRegion(debuginfo::DwarfLines& lines, const Scope& scope, std::string_view file,
                     const source::Statement& statement) {
    Dwarf_Die unit = scope.unit;
    return std::ranges::any_of(debuginfo::lineRowsOf(&unit), [&](const debuginfo::LineRow& row) {
        const bool isOwn = statement.firstLine() <= row.line && row.line <= statement.lastLine() &&
                           row.file != nullptr && row.file == file;
        const std::optional<Dwarf_Die> function = isOwn ? lines.functionOf(row.address) : std::nullopt;
        return function && function->addr != scope.point.function.addr && names::isRegion(*function);
    });
}

/// The variables that an expression reads.
class ReadVariables {
  public:
    ReadVariables(const std::string& expression, const Scope& scope) : m_scope(scope) {
        const std::vector<source::Token> tokens =
            scope.fortran ? source::scanFortran(expression, source::Form::FreeFortran)
                          : source::scanC(expression);
        m_names = namesIn({tokens, scope.fortran});
        m_length = tokens.size();
        const std::string first = wordAt({tokens, scope.fortran}, 0);
        m_readsOnlyBounds = scope.fortran && (first == "lbound" || first == "ubound");
    }

    [[nodiscard]] bool has(const std::string& name) const { return m_names.contains(name); }

    /// The variables that a statement changes in a way that this kind of expression can show.
    [[nodiscard]] std::vector<AssignedName> changedBy(const source::Statement& statement) const {
        std::vector<AssignedName> changed = associatedBy(statement);
        if (!m_readsOnlyBounds) {
            std::ranges::move(assignedBy(statement), std::back_inserter(changed));
        }
        return changed;
    }

    const names::Meaning& meaningOf(const std::string& name) {
        return m_meanings.contains(name) ? m_meanings.at(name)
                                         : m_meanings[name] = names::resolve(m_scope, name);
    }

    bool includes(const AssignedName& name, const source::Statement& statement) {
        if (!has(name.part) && !(has(name.variable) && m_length <= 2)) { // Fortran can rename a variable
            return m_scope.fortran && name.part == name.variable &&
                   std::ranges::any_of(m_names, [&](const std::string& own) {
                       return !meaningOf(own).spellings.empty() &&
                              meaningOf(own).spellings == meaningOf(name.variable).spellings;
                   });
        }
        const Dwarf_Die entry = meaningOf(name.variable).entry;
        if (m_scope.fortran || entry.addr == nullptr) {
            return !name.declares;
        }
        const auto type = debuginfo::plainTypeOf(entry);
        const bool isOnlyPointer =
            name.indirect && m_length == 1 && type && tagOf(*type) == DW_TAG_pointer_type;
        const int line = names::lineOf(entry);
        return !isOnlyPointer &&
               (!name.declares || (statement.firstLine() <= line && line <= statement.lastLine()));
    }

  private:
    const Scope& m_scope;
    std::set<std::string> m_names;
    std::size_t m_length = 0; ///< in tokens
    bool m_readsOnlyBounds = false;
    std::map<std::string, names::Meaning> m_meanings;
};

} // namespace

/// The instructions of one machine function.
struct StatementOrder::Listing {
    std::optional<FlowGraph> graph;
    std::map<std::uint64_t, Step> steps;
    std::multimap<std::uint64_t, Row> rows;
    std::map<const void*, Position> inlinedCalls;          ///< by their entries
    std::map<std::uint64_t, std::string> calleesInFortran; ///< by the addresses of the calls

    Listing(const Scope& scope, const CodeReader& read) {
        const flow::Decoder decoder;
        std::map<std::uint64_t, std::string> code;
        std::uint64_t entry = 0;
        forEachRange(scope.point.function, scope.point.bias, [&](std::uint64_t begin, std::uint64_t end) {
            const std::string_view bytes = code[begin] = scope.optimised ? read(begin, end - begin) : "";
            entry = entry == 0 ? begin : entry;
            for (auto one = decoder.decode(bytes, begin); one;
                 one = decoder.decode(bytes.substr(one->next - begin), one->next)) {
                const auto toMemory = [](const flow::Flow& flow) { return !flow::isRegister(flow.to.at); };
                steps[one->address] = {.stores = std::ranges::any_of(flow::flowsOf(*one), toMemory),
                                       .calls = one->branch == flow::Instruction::Branch::Call,
                                       .instruction = *one};
            }
        });
        graph.emplace(code, entry);
        readRows(scope);
        readScope(scope.point.function, {}, scope, 0);
        for (auto& [address, step] : steps) {
            step.position.push_back(step.row.line);
        }
    }

    void readRows(const Scope& scope) {
        Dwarf_Die unit = scope.unit;
        for (const debuginfo::LineRow& row : debuginfo::lineRowsOf(&unit)) {
            const std::uint64_t address = row.address + scope.point.bias;
            if (row.file != nullptr && !row.endsSequence && steps.contains(address)) {
                rows.emplace(address, Row{row.file, row.line, row.statement});
            }
        }
        for (auto& [address, step] : steps) {
            if (const auto later = rows.upper_bound(address); later != rows.begin()) {
                step.row = std::prev(later)->second;
            }
        }
    }

    void readScope(Dwarf_Die entry, const Position& calls, const Scope& scope, int depth) {
        constexpr int kDeepest = 200;
        for (const Dwarf_Die child : depth < kDeepest ? childrenOf(entry) : names::Entries()) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_lexical_block) {
                readScope(child, calls, scope, depth + 1);
            } else if (tag == DW_TAG_inlined_subroutine) {
                Position& inner = inlinedCalls[child.addr] = calls;
                inner.push_back(int(constantOf(child, DW_AT_call_line).value_or(0)));
                forEachRange(child, scope.point.bias, [&](std::uint64_t begin, std::uint64_t end) {
                    std::for_each(steps.lower_bound(begin), steps.lower_bound(std::max(begin, end)),
                                  [&](auto& one) { one.second.position = inner; });
                });
                readScope(child, inner, scope, depth + 1);
            } else if (scope.fortran && (tag == DW_TAG_call_site || tag == DW_TAG_GNU_call_site)) {
                readCall(child, scope.point.bias);
            }
        }
    }

    void readCall(Dwarf_Die site, std::uint64_t bias) {
        const bool standard = tagOf(site) == DW_TAG_call_site;
        auto end = attributeOf(site, standard ? DW_AT_call_return_pc : DW_AT_low_pc);
        const auto callee = referenceOf(site, standard ? DW_AT_call_origin : DW_AT_abstract_origin);
        Dwarf_Addr address = 0;
        const auto next =
            end && dwarf_formaddr(&*end, &address) == 0 ? steps.lower_bound(address + bias) : steps.begin();
        if (callee && next != steps.begin()) {
            const std::string_view name = nameOf(*callee);
            calleesInFortran[std::prev(next)->first] = name.substr(0, name.rfind("_f08"));
            std::prev(next)->second.reportsError =
                name.starts_with("_gfortran_os_error") || name.starts_with("_gfortran_runtime_error");
        }
    }
};

class StatementOrder::Cache {
  public:
    std::shared_ptr<const Listing> listingOf(const Scope& scope, const CodeReader& read) {
        constexpr std::size_t kMostListings = 64;
        const void* function = scope.point.function.addr;
        if (!m_listings.contains(function)) {
            if (m_listings.size() == kMostListings) {
                m_listings.clear();
            }
            m_listings.emplace(function, std::make_shared<Listing>(scope, read));
        }
        return m_listings.at(function);
    }

    const std::vector<source::Statement>& statementsOf(const std::string& path, bool isFortran) {
        if (!m_sources.contains(path)) {
            const std::string text = path.starts_with("/usr/include/") ? "" : source::readText(path);
            auto& [scanned, statements] =
                m_sources
                    .try_emplace(path, source::SourceFile(text, source::formOf(path, text, isFortran)), 0)
                    .first->second;
            statements = scanned.statements();
        }
        return m_sources.at(path).second;
    }

    const debuginfo::FortranSource& fortranSourceOf(const std::string& path) {
        if (!m_fortranSources.contains(path)) {
            m_fortranSources.emplace(path, debuginfo::FortranSource::read(path));
        }
        return m_fortranSources.at(path);
    }

    debuginfo::DwarfLines& linesOf(Dwarf* dwarf) { return m_lines.try_emplace(dwarf, dwarf).first->second; }

  private:
    std::map<Dwarf*, debuginfo::DwarfLines> m_lines;
    std::map<std::string, debuginfo::FortranSource> m_fortranSources;
    std::map<const void*, std::shared_ptr<const Listing>> m_listings;
    std::map<std::string, std::pair<source::SourceFile, std::vector<source::Statement>>> m_sources;
};

std::shared_ptr<StatementOrder::Cache> StatementOrder::newCache() {
    return std::make_shared<Cache>();
}

StatementOrder::StatementOrder(const Scope& scope, const CodeReader& read, std::shared_ptr<Cache> cache)
    : m_directory(textOf(scope.unit, DW_AT_comp_dir)), m_fortran(scope.fortran), m_cache(std::move(cache)),
      m_listing(withTrueCalls(m_cache->listingOf(scope, read), scope.line)), m_graph(*m_listing->graph),
      m_steps(m_listing->steps), m_rows(m_listing->rows), m_line(scope.line), m_lastLine(scope.line) {
    for (const auto& [address, row] : m_rows) {
        if (row.line == scope.line && (m_file.empty() || address <= scope.point.address)) {
            m_file = row.file;
        }
    }
    if (const auto call = m_listing->inlinedCalls.find(scope.blocks.back().addr);
        call != m_listing->inlinedCalls.end()) {
        m_first = call->second;
    }
    m_first.push_back(scope.line);
    for (const source::Statement& one : statementsOf(m_file)) {
        if (one.firstLine() <= scope.line && scope.line <= one.lastLine()) {
            m_first.back() = std::min(m_first.back(), one.firstLine());
            m_lastLine = one.lastLine();
        }
    }
}

// GNU Fortran gives some calls no line, so they get that of the instruction before them. If that is the
// stop's line, the nearest CALL statement tells the truth.
std::shared_ptr<const StatementOrder::Listing>
StatementOrder::withTrueCalls(const std::shared_ptr<const Listing>& listing, int line) const {
    constexpr int kFarthestLines = 10;
    std::shared_ptr<Listing> corrected;
    for (const auto& [address, callee] : listing->calleesInFortran) {
        const Row& row = listing->steps.at(address).row;
        if (row.line != line) {
            continue;
        }
        int nearest = kFarthestLines;
        int trueLine = line;
        for (const source::Statement& one : statementsOf(row.file)) {
            const int distance = std::max({one.firstLine() - line, line - one.lastLine(), 0});
            if (const auto used = distance < nearest ? namesIn(one) : std::set<std::string>();
                used.contains(callee) && used.contains("call")) {
                nearest = distance;
                trueLine = one.lastLine();
            }
        }
        if (trueLine != line) {
            corrected = corrected ? corrected : std::make_shared<Listing>(*listing);
            Step& step = corrected->steps.at(address);
            step.row.line = step.position.back() = trueLine;
        }
    }
    return corrected ? corrected : listing;
}

const std::vector<source::Statement>& StatementOrder::statementsOf(std::string_view file) const {
    return m_cache->statementsOf(std::filesystem::path(m_directory) / file, m_fortran);
}

const debuginfo::FortranSource& StatementOrder::fortranSourceOf(const std::string& path) const {
    return m_cache->fortranSourceOf(path);
}

std::vector<debuginfo::CodeLine> StatementOrder::callsAround(const Scope& scope,
                                                             std::uint64_t address) const {
    const auto line =
        scope.dwarf != nullptr ? m_cache->linesOf(scope.dwarf).at(address - scope.point.bias) : std::nullopt;
    return line ? line->callers : std::vector<debuginfo::CodeLine>();
}

int StatementOrder::lineInFunction(std::uint64_t address) const {
    const Step& step = m_steps.at(address);
    const bool isInside = step.position.size() >= m_first.size() &&
                          std::equal(m_first.begin(), m_first.end() - 1, step.position.begin());
    return isInside && (step.position.size() > m_first.size() || step.row.file == m_file)
               ? step.position[m_first.size() - 1]
               : 0;
}

bool StatementOrder::isOwn(std::uint64_t address) const {
    Position end = m_first;
    end.back() = m_lastLine + 1;
    return !isEarlier(address) && m_steps.at(address).position < end;
}

StatementOrder::Addresses StatementOrder::headersAround(std::uint64_t address) const {
    Addresses headers;
    for (const FlowGraph::Loop& loop : m_graph.loops()) {
        if (loop.body.contains(address)) {
            headers.insert(loop.header);
        }
    }
    return headers;
}

StatementOrder::Addresses StatementOrder::aheadOf(std::uint64_t address) const {
    const Addresses headers = headersAround(address);
    return m_graph.reachedFrom(address, [&](std::uint64_t from, std::uint64_t to) {
        return !headers.contains(to) && (!m_steps.at(from).calls || isEarlier(from));
    });
}

StatementOrder::Addresses StatementOrder::pendingCalls(std::uint64_t address) const {
    Addresses pending;
    for (const std::uint64_t one : aheadOf(address)) {
        const Step& call = m_steps.at(one);
        // In an unrolled loop, the call belongs to the next iteration if a copy of it has run.
        const auto isPassedCopy = [&](const auto& other) {
            return other.second.calls && other.first != one &&
                   other.second.instruction.target() == call.instruction.target() &&
                   other.second.position == call.position && m_graph.isReachable(other.first) &&
                   m_graph.leadingTo(address, headersAround(address)).contains(other.first);
        };
        if (call.calls && isEarlier(one) && std::ranges::none_of(m_steps, isPassedCopy) &&
            std::ranges::any_of(aheadOf(one), [this](std::uint64_t later) { return isOwn(later); })) {
            pending.insert(one);
        }
    }
    return pending;
}

std::vector<std::uint64_t> StatementOrder::stopsFor(std::uint64_t address) const {
    if (!m_graph.isReachable(address)) {
        return {address};
    }
    const Addresses headers = headersAround(address);
    Addresses tooEarly;
    for (const std::uint64_t call : pendingCalls(address)) {
        tooEarly.merge(m_graph.leadingTo(call, headers));
    }
    const auto suits = [&](std::uint64_t one) { return isOwn(one) && !tooEarly.contains(one); };
    std::vector<std::uint64_t> stops;
    if (!tooEarly.empty()) {
        const auto goesOn = [&](std::uint64_t from, std::uint64_t to) {
            return !suits(from) && !headers.contains(to);
        };
        std::ranges::copy_if(m_graph.reachedFrom(address, goesOn), std::back_inserter(stops), suits);
        // One execution must not pass two of them.
        const std::vector<std::uint64_t> all = stops;
        std::erase_if(stops, [&](std::uint64_t one) {
            const Addresses ahead = aheadOf(one);
            return std::ranges::any_of(
                all, [&](std::uint64_t other) { return other != one && ahead.contains(other); });
        });
        for (std::uint64_t& stop : stops) { // before an array statement's own loop
            while (headersAround(stop).size() > headers.size() &&
                   !tooEarly.contains(m_graph.dominatorOf(stop)) && stop != m_graph.dominatorOf(stop)) {
                stop = m_graph.dominatorOf(stop);
            }
        }
    }
    return stops.empty() ? std::vector{address} : stops;
}

StatementOrder::Surroundings StatementOrder::surroundingsOf(std::uint64_t address) const {
    Addresses barriers;
    for (const auto& [other, step] : m_steps) {
        if (step.calls && other != address) {
            barriers.insert(other);
        }
    }
    Surroundings around{aheadOf(address), {}, m_graph.leadingTo(address, barriers), {}};
    barriers.merge(headersAround(address));
    around.behind = m_graph.leadingTo(address, barriers);
    for (const FlowGraph::Loop& loop : m_graph.loops()) {
        around.loop = loop.body.contains(address) ? loop.body : around.loop;
    }
    around.isInStatement = std::none_of(m_rows.lower_bound(address), m_rows.upper_bound(address),
                                        [](const auto& row) { return row.second.begins; });
    return around;
}

std::string StatementOrder::doubtAbout(std::string_view file, const source::Statement& assignment,
                                       bool inMemory, const Surroundings& around) const {
    const auto isIn = [&](const Row& row) {
        return assignment.firstLine() <= row.line && row.line <= assignment.lastLine() && row.file == file;
    };
    // GCC's locations for C and C++ follow the statements. Those for Fortran follow the instructions.
    const auto assigns = [&](std::uint64_t one) {
        return isIn(m_steps.at(one).row) && (inMemory ? m_steps.at(one).stores : m_fortran);
    };
    const auto hasRow = [&](std::uint64_t one) {
        return std::any_of(m_rows.lower_bound(one), m_rows.upper_bound(one),
                           [&](const auto& row) { return isIn(row.second); });
    };
    const auto isDelayed = [&](std::uint64_t one) { return isIn(m_steps.at(one).row) && isEarlier(one); };
    const bool precedes = file != m_file || assignment.lastLine() < m_first.back();
    const auto isBeforeAssignment = [&](std::uint64_t one) {
        const Step& step = m_steps.at(one);
        // The first instruction of a function can belong to any statement, but its first row is the heading.
        const bool isEntry =
            m_graph.isReachable(one) && m_graph.dominatorOf(one) == one && m_rows.contains(one);
        const Row& row = isEntry ? m_rows.lower_bound(one)->second : step.row;
        return (isEntry ? 1 : step.position.size()) == m_first.size() && row.file == file &&
               row.line < assignment.firstLine();
    };
    const bool isRemoved = file == m_file && precedes &&
                           std::ranges::none_of(m_rows, [&](const auto& row) { return isIn(row.second); }) &&
                           std::ranges::any_of(around.behind, isBeforeAssignment);
    const bool isUnstored =
        isRemoved ||
        (precedes &&
         (std::ranges::any_of(around.behind, hasRow) || std::ranges::any_of(around.ahead, isDelayed)) &&
         std::ranges::none_of(around.earlier, assigns)) ||
        (std::ranges::any_of(around.loop, hasRow) && std::ranges::none_of(around.loop, assigns));
    const bool endsAhead = !m_fortran && around.isInStatement && file == m_file && precedes &&
                           std::ranges::any_of(m_rows, [&](const auto& row) {
                               return isIn(row.second) && around.ahead.contains(row.first);
                           });
    const std::string where =
        file == m_file ? "line " : std::filesystem::path(file).filename().string() + ':';
    const std::string what = "the assignment at " + where + std::to_string(assignment.firstLine());
    if ((inMemory && isUnstored) || endsAhead || std::ranges::any_of(around.ahead, [&](std::uint64_t one) {
            return assigns(one) && isEarlier(one);
        })) {
        return what + " may still be pending";
    }
    const bool isEarly =
        inMemory && std::ranges::any_of(around.behind, [&](std::uint64_t one) {
            return assigns(one) && !isEarlier(one) && !isOwn(one) && !around.ahead.contains(one);
        });
    return isEarly ? what + " may already be done" : "";
}

std::string StatementOrder::doubtAbout(const std::string& expression, const Scope& scope) const {
    if (std::string doubt = doubtAboutArguments(expression, scope);
        !doubt.empty() || !m_graph.isReachable(scope.point.address)) {
        return doubt;
    }
    ReadVariables used(expression, scope);
    for (const std::uint64_t call : m_fortran ? pendingCalls(scope.point.address) : Addresses()) {
        const Row& row = m_steps.at(call).row;
        for (const source::Statement& one : statementsOf(row.file)) {
            if (one.firstLine() <= row.line && row.line <= one.lastLine() &&
                std::ranges::any_of(namesIn(one),
                                    [&used](const std::string& name) { return used.has(name); })) {
                return "the call at line " + std::to_string(one.firstLine()) + " is still pending";
            }
        }
    }
    const Surroundings around = surroundingsOf(scope.point.address);
    std::map<std::string_view, std::set<int>> lines;
    for (const auto& [address, row] : m_rows) {
        lines[row.file].insert(row.line);
    }
    for (const auto& [file, own] : lines) {
        for (const source::Statement& one : statementsOf(file)) {
            const bool isNear = one.lastLine() >= *own.begin() && one.firstLine() <= *own.rbegin();
            for (const AssignedName& name : isNear ? used.changedBy(one) : std::vector<AssignedName>()) {
                // Looking a name up takes longer than the test for a store.
                const bool mayMatter = used.has(name.part) || used.has(name.variable) ||
                                       (m_fortran && !doubtAbout(file, one, true, around).empty());
                if (!mayMatter || !used.includes(name, one) ||
                    isUncompiled(statementsOf(file), one.firstLine(), own, marksStatements(scope.unit))) {
                    continue;
                }
                const bool isOwnStatement =
                    file == m_file && one.firstLine() <= m_line && m_line <= one.lastLine();
                if (isOwnStatement && (m_fortran || around.isInStatement) &&
                    hasFormulaAtStop(name, used.meaningOf(name.variable), scope)) {
                    return "the assignment at line " + std::to_string(one.firstLine()) +
                           " may already be done";
                }
                const bool inMemory = isReadFromMemory(name, used.meaningOf(name.variable), scope);
                if (std::string doubt = doubtAbout(file, one, inMemory, around);
                    !doubt.empty() && (hasRows(own, one) || scope.dwarf == nullptr ||
                                       !isInOtherRegion(m_cache->linesOf(scope.dwarf), scope, file, one))) {
                    return doubt;
                }
            }
        }
    }
    return {};
}

} // namespace stopline::expression
