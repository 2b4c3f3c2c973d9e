#include "replay/seeker/questions/origins/shared_store.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/uncompiled_lines.h"
#include "replay/seeker/questions/origins/merged_stores.h"

#include <algorithm>
#include <dwarf.h>
#include <functional>
#include <map>
#include <ranges>
#include <span>

namespace stopline::seek {

namespace {

bool isPlainAssignment(const source::Statement& statement) {
    return !expression::assignedBy(statement).empty() && !expression::namesIn(statement).contains("if");
}

bool isOnStack(const flow::Argument& memory) {
    return memory.index == 0 && memory.base == flow::generalRegister(processor::kSp);
}

bool isInFrame(const flow::Argument& memory) {
    return isOnStack(memory) ||
           (memory.index == 0 && memory.base == flow::generalRegister(processor::kFramePointer));
}

/// `storing` has the line of each store.
std::size_t storesOfStatement(const std::vector<source::Statement>& all, int line,
                              const std::multiset<int>& storing) {
    const auto own = std::ranges::find_if(all, [line](const source::Statement& one) {
        return one.firstLine() <= line && line <= one.lastLine() && !expression::assignedBy(one).empty();
    });
    if (own == all.end()) {
        return storing.count(line);
    }
    return std::size_t(
        std::distance(storing.lower_bound(own->firstLine()), storing.upper_bound(own->lastLine())));
}

/// The assignments that run together with the one at a line.
std::span<const source::Statement> assignmentsAround(const std::vector<source::Statement>& all, int line) {
    constexpr std::ptrdiff_t kMostAtEachSide = 16;
    const auto own = std::ranges::find_if(all, [line](const source::Statement& one) {
        return one.firstLine() <= line && line <= one.lastLine() && isPlainAssignment(one);
    });
    if (own == all.end()) {
        return {};
    }
    auto first = own;
    auto end = std::next(own);
    while (first != all.begin() && own - first < kMostAtEachSide && isPlainAssignment(*std::prev(first))) {
        --first;
    }
    while (end != all.end() && end - own <= kMostAtEachSide && isPlainAssignment(*end)) {
        ++end;
    }
    return {first, end};
}

std::optional<expression::Scope> optimisedScopeAt(debuginfo::ProcessImage& files, Address code,
                                                  const debuginfo::CodeLine& line) try {
    const expression::Scope frame = expression::Scope::ofCondition(files, code);
    return frame.optimised ? expression::Scope::at(frame.point, frame.unit, line.file, line.line)
                           : std::nullopt;
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

expression::Term addressOfTarget(const std::string& text, const expression::Scope& scope) try {
    const auto object = expression::compileObject(text, scope);
    return object && !object->storage.address.isMissing() ? object->storage.address
                                                          : expression::Term::optimisedOut();
} catch (const expression::Unsupported&) {
    return expression::Term::optimisedOut();
}

/// The statement gives all parts of a new object their first values.
bool createsObject(const source::Statement& statement, const expression::AssignedName& target) {
    const std::set<std::string> names = expression::namesIn(statement);
    const auto equals = std::ranges::find(statement.tokens, "=", &source::Token::text);
    const bool hasBraces =
        expression::wordAt(statement, std::size_t(equals - statement.tokens.begin()) + 1) == "{";
    return names.contains("new") || names.contains("make_unique") || names.contains("make_shared") ||
           (target.declares && hasBraces);
}

std::uint64_t sizeOfTarget(const std::string& text, const expression::Scope& scope) try {
    const auto object = expression::compileObject(text, scope);
    return object ? expression::sizeOfType(object->type) : 0;
} catch (const expression::Unsupported&) {
    return 0;
}

/// A store in the inlined code of a library counts for the statement that has called it.
int lineOfStore(debuginfo::ProcessImage& files, Address store, const std::string& file) {
    const debuginfo::CodeLine innermost = files.innermostLineAt(store);
    return innermost.file == file ? innermost.line : files.lineAt(store).value_or(innermost).line;
}

bool isScalarVariable(const expression::AssignedName& target, const expression::Scope& scope) {
    const names::Meaning meaning = names::resolve(scope, target.variable);
    const bool isVariable =
        meaning.kind == names::Meaning::Kind::Local || meaning.kind == names::Meaning::Kind::Global;
    const auto type =
        isVariable && target.text == target.variable ? debuginfo::plainTypeOf(meaning.entry) : std::nullopt;
    return type && debuginfo::tagOf(*type) == DW_TAG_base_type;
}

std::optional<Address> valueOfAddress(const expression::Term& address,
                                      const expression::ThreadView& thread) try {
    return address(thread).bits();
} catch (const expression::NoValue&) {
    return std::nullopt;
}

/// Leaves out the directives, and the statements of the function that the preprocessor has removed.
std::vector<source::Statement> compiledStatements(const source::SourceFile& file, const Function& function,
                                                  const expression::Scope& scope) {
    std::set<int> lines;
    Dwarf_Die unit = scope.unit;
    for (const debuginfo::LineRow& row : debuginfo::lineRowsOf(&unit)) {
        if (const Address address = row.address + scope.point.bias;
            function.begin <= address && address < function.end) {
            lines.insert(row.line);
        }
    }
    constexpr int kFarthestLines = 100;
    const std::vector<source::Statement> all = file.statements();
    std::vector<source::Statement> compiled;
    std::ranges::copy_if(all, std::back_inserter(compiled), [&](const source::Statement& one) {
        const bool isNear = std::abs(one.firstLine() - scope.line) <= kFarthestLines;
        return !one.isDirective() &&
               !(isNear && expression::isUncompiled(all, one.firstLine(), lines,
                                                    expression::marksStatements(scope.unit)));
    });
    return compiled;
}

/// The statements at the line are conditions, or assign only numbers that are local variables.
bool storesNoData(const std::vector<source::Statement>& all, int line, const expression::Scope& scope) {
    static const std::set<std::string> kHeads{"if", "else", "for", "do", "while", "select", "switch"};
    const auto isLocalNumber = [&scope](const expression::AssignedName& name) {
        const names::Meaning meaning = names::resolve(scope, name.variable);
        const bool isLocal = meaning.kind == names::Meaning::Kind::Local && meaning.address == 0 &&
                             debuginfo::tagOf(meaning.entry) == DW_TAG_variable;
        const auto type = isLocal && !name.indirect ? debuginfo::plainTypeOf(meaning.entry) : std::nullopt;
        return type && debuginfo::tagOf(*type) == DW_TAG_base_type;
    };
    bool isFound = false;
    for (const source::Statement& one : all) {
        if (line < one.firstLine() || one.lastLine() < line || one.tokens.size() == 1) {
            continue;
        }
        const std::vector<expression::AssignedName> assigned = expression::assignedWithCounters(one);
        const bool isHead = kHeads.contains(expression::wordAt(one, 0)) || one.tokens.front().inHead;
        if ((assigned.empty() && !isHead) || expression::namesIn(one).contains("call") ||
            !std::ranges::all_of(assigned, isLocalNumber)) {
            return false;
        }
        isFound = true;
    }
    return isFound;
}

/// The lines in the loop around a line, or else just before it, that assign to an element or a member.
std::vector<int> dataAssignmentsNear(const std::vector<source::Statement>& all, int line, int functionLine) {
    constexpr int kMostLines = 30;
    const std::vector<expression::Construct> around = expression::constructsAround(all, line);
    const auto loop =
        std::ranges::find(around, expression::Construct::Kind::Loop, &expression::Construct::kind);
    const int first = loop != around.end() ? loop->firstLine : std::max(functionLine, line - kMostLines);
    const int last = loop != around.end() ? loop->lastLine : line;
    std::vector<int> lines;
    for (const source::Statement& one : all) {
        if (first <= one.firstLine() && one.firstLine() <= last &&
            std::ranges::any_of(expression::assignedBy(one), &expression::AssignedName::indirect)) {
            lines.push_back(one.firstLine());
        }
    }
    return lines;
}

/// The first and last lines of the source functions that have code in a machine function.
std::vector<std::pair<int, int>> spansOfCode(debuginfo::ProcessImage& files, const Function& function,
                                             const std::string& file,
                                             const std::vector<source::Statement>& all) {
    std::map<std::string, std::set<int>> lines;
    for (const Row& row : function.rows) {
        if (const auto place = files.lineAt(row.address); place && place->file == file) {
            lines[place->function].insert(place->line);
        }
    }
    // The first and the last branches can be without code of their own.
    std::vector<std::pair<int, int>> spans;
    for (const auto& [name, own] : lines) {
        const auto first = expression::constructsAround(all, *own.begin());
        const auto last = expression::constructsAround(all, *own.rbegin());
        spans.emplace_back(first.empty() ? *own.begin() : first.back().firstLine,
                           last.empty() ? *own.rbegin() : last.back().lastLine);
    }
    return spans;
}

/// The statement may write a variable that it does not name, through a pointer, an argument or a macro.
bool mayWriteUnnamed(const source::Statement& statement, const expression::Scope& scope) {
    const std::vector<expression::AssignedName> targets = expression::assignedWithCounters(statement);
    if (targets.empty()) {
        return !scope.fortran && statement.tokens.size() > 1 && !statement.tokens.front().inHead &&
               expression::wordAt(statement, 0) != "if";
    }
    return !std::ranges::all_of(targets, [&scope](const expression::AssignedName& one) {
        return isScalarVariable(one, scope) &&
               debuginfo::tagOf(names::resolve(scope, one.variable).entry) == DW_TAG_variable;
    });
}

/// See SharedStore::linesOfVariable(). The variable is a number at a fixed address.
std::vector<int> assignmentsTo(Address variable, const std::vector<source::Statement>& all,
                               const debuginfo::CodeLine& store, const expression::Scope& scope,
                               const std::function<std::vector<std::pair<int, int>>()>& spans) try {
    const auto isVariable = [&](const expression::AssignedName& name) {
        return isScalarVariable(name, scope) &&
               addressOfTarget(name.text, scope).integer() == std::int64_t(variable);
    };
    bool mayBeOwn = false;
    for (const source::Statement& one : all) {
        if (one.firstLine() <= store.line && store.line <= one.lastLine()) {
            if (std::ranges::any_of(expression::assignedWithCounters(one), isVariable)) {
                return {};
            }
            mayBeOwn = mayBeOwn || mayWriteUnnamed(one, scope) ||
                       (expression::namesIn(one).contains("call") &&
                        std::ranges::any_of(expression::designatorsIn(one), isVariable));
        }
    }
    std::set<int> found;
    for (const auto& [first, last] : spans()) {
        for (const source::Statement& one : all) {
            if (first <= one.lastLine() && one.firstLine() <= last &&
                std::ranges::any_of(expression::assignedWithCounters(one), isVariable)) {
                found.insert(one.firstLine());
            }
        }
    }
    std::vector<int> lines(found.begin(), found.end());
    if (mayBeOwn && !lines.empty()) {
        lines.insert(lines.begin(), store.line);
    }
    return lines;
} catch (const expression::Unsupported&) {
    return {};
}

} // namespace

SharedStore::SharedStore(ProgramImage& image, const process::ProcessMemory& memory, CodeMap& code,
                         Address end, std::uint64_t cellBytes) {
    const Function* function = image.functionAt(end - 1);
    const Address store = function != nullptr ? code.storeBefore(memory, *function, end) : 0;
    m_bytes = store != 0 ? code.at(memory, store)->access()->size : 0;
    const auto line = store != 0 ? image.files().lineAt(store) : std::nullopt;
    const auto scope = line ? optimisedScopeAt(image.files(), store, *line) : std::nullopt;
    if (!scope) {
        return;
    }
    const bool isFrameSlot = isInFrame(*code.at(memory, store)->access());
    std::multiset<int> storing;
    for (const flow::Instruction* one : code.instructionsOf(memory, *function)) {
        const flow::Argument* access = one->access();
        if (access != nullptr && access->writes && (isFrameSlot || !isOnStack(*access))) {
            storing.insert(lineOfStore(image.files(), one->address, line->file));
        }
    }
    const std::string text = source::readText(line->file);
    const source::SourceFile file(text, source::formOf(line->file, text, scope->fortran));
    const std::vector<source::Statement> statements = compiledStatements(file, *function, *scope);
    const auto hasStore = [&](int at) { return storesOfStatement(statements, at, storing) != 0; };
    m_isMisplaced = !isFrameSlot && image.files().innermostLineAt(store).line == line->line &&
                    storesNoData(statements, line->line, *scope);
    m_branches = m_isMisplaced
                     ? dataAssignmentsNear(statements, line->line, names::lineOf(scope->blocks.back()))
                     : alternativeAssignments(line->file, line->line);
    std::erase_if(m_branches, hasStore);
    m_successive = m_isMisplaced ? std::vector<int>() : successiveAssignments(line->file, line->line);
    std::erase_if(m_successive,
                  [&](int other) { return other < names::lineOf(scope->blocks.back()) || hasStore(other); });
    std::ranges::copy(m_successive, std::back_inserter(m_branches));
    if (!m_branches.empty() && (!m_isMisplaced || m_branches.size() == 1)) { // one candidate is no proof
        m_branches.insert(m_isMisplaced ? m_branches.end() : m_branches.begin(), line->line);
    }
    m_isWide = m_bytes > cellBytes;
    if (const flow::Argument& target = *code.at(memory, store)->access();
        target.base == 0 && target.index == 0 && !target.threadLocal && !m_isWide &&
        image.files().innermostLineAt(store).line == line->line) {
        m_linesOfVariable = assignmentsTo(target.constant, statements, *line, *scope, [&] {
            return spansOfCode(image.files(), *function, line->file, statements);
        });
    }
    m_hasFurtherStores = storesOfStatement(statements, line->line, storing) > 1;
    m_withoutStore = dataAssignmentsNear(statements, line->line, names::lineOf(scope->blocks.back()));
    std::erase_if(m_withoutStore, hasStore);
    // A new object is often reached through a smart pointer.
    expression::Scope targetScope = *scope;
    const std::span<const source::Statement> around = assignmentsAround(statements, line->line);
    const auto creates = [&](const source::Statement& one) {
        return !scope->fortran && createsObject(one, expression::assignedBy(one).front());
    };
    targetScope.readsAccessors = std::ranges::any_of(around, creates);
    for (const source::Statement& one : around) {
        const expression::AssignedName target = expression::assignedBy(one).front();
        m_targets.push_back({.line = one.firstLine(),
                             .isOwn = one.firstLine() <= line->line && line->line <= one.lastLine(),
                             .hasStore = hasStore(one.firstLine()),
                             .isScalar = isScalarVariable(target, *scope),
                             .variable = target.text != target.variable ? target.variable : std::string(),
                             .creates = creates(one),
                             .text = target.text,
                             .address = addressOfTarget(target.text, targetScope),
                             .bytes = sizeOfTarget(target.text, targetScope)});
    }
}

bool SharedStore::hasCompared(int line) const {
    return std::ranges::count(m_targets, line, &Target::line) != 0;
}

std::vector<int> SharedStore::linesOfSameVariable(const Target& own) const {
    std::vector<int> lines;
    for (const Target& one : m_targets) {
        if (!one.isOwn && !one.hasStore && !one.variable.empty() && one.variable == own.variable) {
            lines.push_back(one.line);
        }
    }
    if (!lines.empty()) {
        lines.insert(lines.begin(), own.line);
    }
    return lines;
}

std::vector<int> SharedStore::linesForOneCell(const Target& own, Address cell,
                                              const expression::ThreadView& thread) const {
    const auto ownAddress = valueOfAddress(own.address, thread);
    if (!m_hasFurtherStores || ownAddress == cell) {
        return {};
    }
    const auto assignsCell = [&](const Target& one) {
        return !one.hasStore && valueOfAddress(one.address, thread) == cell;
    };
    if (ownAddress && std::ranges::count_if(m_targets, assignsCell) == 1) {
        return {std::ranges::find_if(m_targets, assignsCell)->line};
    }
    return linesOfSameVariable(own);
}

std::optional<std::vector<int>> SharedStore::linesInNewObject(const Target& own, Address cell,
                                                              const expression::ThreadView& thread) const {
    const auto isPartOf = [](const Target& part, const Target& whole) {
        return whole.creates && !part.creates && whole.line < part.line &&
               part.text.starts_with(whole.text) &&
               part.text.find_first_of(".-[", whole.text.size()) == whole.text.size();
    };
    const auto creator = std::ranges::find_last_if(
        m_targets, [&](const Target& one) { return own.creates ? &one == &own : isPartOf(own, one); });
    if (creator.empty() || (!own.creates && !m_isWide && !m_hasFurtherStores)) {
        return std::nullopt;
    }
    std::vector<int> candidates;
    for (const Target& part : m_targets | std::views::reverse) {
        if (!isPartOf(part, creator.front()) || (part.hasStore && !part.isOwn)) {
            continue;
        }
        const auto address = part.bytes != 0 ? valueOfAddress(part.address, thread) : std::nullopt;
        if (!address) {
            candidates.insert(candidates.begin(), part.line);
        } else if (*address <= cell && cell < *address + part.bytes) {
            return part.isOwn ? std::vector<int>() : std::vector{part.line};
        }
    }
    candidates.insert(candidates.begin(), creator.front().line);
    if (const auto line = std::ranges::find(candidates, own.line); line != candidates.end()) {
        std::iter_swap(candidates.begin(), line);
    }
    return candidates == std::vector{own.line} ? std::nullopt : std::optional(candidates);
}

std::vector<int> SharedStore::linesFor(Address cell, const expression::ThreadView& thread) const {
    const auto own = std::ranges::find_if(m_targets, &Target::isOwn);
    if (own == m_targets.end()) {
        return {};
    }
    if (const auto lines = linesInNewObject(*own, cell, thread)) {
        return *lines;
    }
    if (!m_isWide) {
        return linesForOneCell(*own, cell, thread);
    }
    std::vector<int> lines;
    const auto ownAddress = valueOfAddress(own->address, thread);
    const bool isBesideOwn =
        ownAddress && std::max(*ownAddress, cell) - std::min(*ownAddress, cell) < m_bytes;
    if (own->isScalar && !isBesideOwn && !m_withoutStore.empty()) { // one number needs no wide store
        lines = m_withoutStore;
        for (const Target& one : m_targets) {
            if (const auto line = std::ranges::find(lines, one.line);
                line != lines.end() && valueOfAddress(one.address, thread) == cell) {
                std::iter_swap(lines.begin(), line);
            }
        }
        if (lines.size() == 1) { // one candidate is no proof
            lines.push_back(own->line);
        }
        return lines;
    }
    // A target that lies far from the store can have a stale subscript, as in a vector loop.
    for (const Target& one : m_targets) {
        if (ownAddress && (isBesideOwn || !one.hasStore) && valueOfAddress(one.address, thread) == cell) {
            if (one.isOwn) {
                return {};
            }
            lines.insert(lines.begin(), one.line);
        }
    }
    return lines.empty() ? linesOfSameVariable(*own) : lines;
}

} // namespace stopline::seek
