#include "gdbmi/debuginfo/step_targets.h"

#include "gdbmi/debuginfo/dies.h"

#include <algorithm>
#include <climits>
#include <dwarf.h>
#include <set>

namespace stopline::debuginfo {

namespace {

constexpr std::uint64_t kFurthestShift = 256; ///< bytes from the start of a statement to its own code

using FileLine = std::pair<std::string, int>;

/// The code from an address of the line table to the next.
struct CodeRun {
    std::uint64_t address = 0;
    std::vector<Dwarf_Die> calls; ///< the function, and then the inlined calls that contain the code
    Statements statements;

    [[nodiscard]] bool isIn(const Dwarf_Die& call, std::size_t depth) const {
        return depth < calls.size() && calls[depth].addr == call.addr;
    }
    /// The line that a stack shows for calls[depth].
    [[nodiscard]] FileLine lineAt(std::size_t depth) const {
        const std::size_t inner = calls.size() - 1 - depth;
        const CodeLine& line = inner == 0 ? statements.own : statements.own.callers.at(inner - 1);
        return {line.file, line.line};
    }
};

CodeRun codeRunAt(DwarfLines& lines, std::uint64_t address) {
    return {address, lines.functionsAt(address), lines.statementsAt(address)};
}

int headLineOf(Dwarf_Die function) {
    return static_cast<int>(constantOf(function, DW_AT_decl_line).value_or(0));
}

/// The lines of one function's source. A row of the line table does not name its function, and a statement
/// often begins in the code of another one.
class FunctionLines {
  public:
    FunctionLines(const std::vector<CodeRun>& runs, Dwarf_Die call, Dwarf_Die root)
        : m_file(definingFile(call, &root)), m_first(headLineOf(call)) {
        std::map<void*, bool> isSame;
        for (const CodeRun& run : runs) {
            for (std::size_t depth = 0; depth < run.calls.size(); ++depth) {
                const Dwarf_Die other = run.calls[depth];
                const auto [same, isNew] = isSame.try_emplace(other.addr, false);
                if (isNew && definingFile(other, &root) == m_file) {
                    same->second = headLineOf(other) == m_first;
                    if (headLineOf(other) > m_first && !nameOf(other).starts_with("operator()") &&
                        !attributeOf(other, DW_AT_artificial)) {
                        m_next = std::min(m_next, headLineOf(other));
                    }
                }
                (same->second ? m_own : m_foreign).insert(run.lineAt(depth));
            }
        }
        for (const auto& [file, line] : m_own) {
            m_last = file == m_file && line < m_next ? line : m_last;
        }
    }

    [[nodiscard]] bool contains(const FileLine& line) const {
        const bool own = m_own.contains(line);
        const bool foreign = m_foreign.contains(line);
        // Lambdas lie within these lines, and included statements outside.
        const bool within = line.first == m_file && m_first <= line.second && line.second <= m_last;
        return within ? own || !foreign : own && !foreign;
    }

  private:
    std::string m_file;
    int m_first;
    int m_last = 0;
    int m_next = INT_MAX; ///< the head of the following function
    std::set<FileLine> m_own;
    std::set<FileLine> m_foreign;
};

/// GCC can drop the statement of an inlined call. The first statements of the callee then stand for it.
void addUnmarkedCalls(const std::vector<CodeRun>& runs, Dwarf_Die call, std::size_t depth,
                      std::vector<StepTarget>& targets) {
    constexpr int kMostPerCall = 3;
    std::map<int, int> counts;
    for (const StepTarget& target : targets) {
        counts[target.line] = kMostPerCall;
    }
    for (const CodeRun& run : runs) {
        if (run.isIn(call, depth) && run.calls.size() > depth + 1 &&
            std::ranges::count(run.statements.starts, run.lineAt(depth + 1).second, &CodeLine::line) > 0 &&
            counts[run.lineAt(depth).second]++ < kMostPerCall) {
            targets.push_back({run.address, run.lineAt(depth).second});
        }
    }
}

/// Each statement stops at its first address whose stack shows it in this call.
std::vector<StepTarget> statementsOfCall(const std::vector<CodeRun>& runs, Dwarf_Die call, std::size_t depth,
                                         Dwarf_Die root) {
    const FunctionLines own(runs, call, root);
    std::vector<StepTarget> targets;
    std::optional<FileLine> begun;
    std::uint64_t begin = 0;
    for (const CodeRun& run : runs) {
        for (const CodeLine& start : run.statements.starts) {
            if (own.contains({start.file, start.line})) {
                begun = {start.file, start.line};
                begin = run.address;
            }
        }
        if (!begun || run.address > begin + kFurthestShift || !run.isIn(call, depth)) {
            continue;
        }
        const bool direct = run.address == begin && run.calls.size() == depth + 1;
        const FileLine shown = direct ? *begun : run.lineAt(depth);
        if (shown >= *begun && own.contains(shown)) { // a call can be on a later line of its statement
            targets.push_back({run.address, shown.second});
            begun.reset();
        }
    }
    addUnmarkedCalls(runs, call, depth, targets);
    return targets;
}

/// A breakpoint's statement can begin in the code of another call. Returns nearby code of its own call, and
/// that call's depth.
std::pair<CodeRun, std::size_t> callOfStatement(const std::vector<CodeRun>& runs, const CodeRun& here,
                                                std::size_t depth, int line, Dwarf_Die root) {
    const auto start = std::ranges::find(here.statements.starts, line, &CodeLine::line);
    std::set<void*> tried;
    for (const CodeRun& run : runs) {
        const bool near = start != here.statements.starts.end() && here.address <= run.address &&
                          run.address <= here.address + kFurthestShift;
        for (std::size_t level = 0; near && level < run.calls.size(); ++level) {
            if (tried.insert(run.calls[level].addr).second &&
                FunctionLines(runs, run.calls[level], root).contains({start->file, line})) {
                return {run, level};
            }
        }
    }
    return {here, depth};
}

} // namespace

StepTargets findStepTargets(DwarfLines& lines, std::uint64_t address, std::size_t depth, int line) {
    CodeRun here = codeRunAt(lines, address);
    auto root = lines.unitOf(address);
    if (!root || depth >= here.calls.size()) {
        return {};
    }
    std::vector<CodeRun> runs;
    for (const LineRow& row : lineRowsOf(&*root)) {
        if (!row.endsSequence && (runs.empty() || runs.back().address != row.address) &&
            dwarf_haspc(here.calls.data(), row.address) > 0) {
            runs.push_back(codeRunAt(lines, row.address));
        }
    }
    std::tie(here, depth) = callOfStatement(runs, here, depth, line, *root);
    StepTargets targets{.hasInlinedCalls = std::ranges::any_of(
                            runs, [](const CodeRun& run) { return run.calls.size() > 1; })};
    for (std::size_t level = 0; level <= depth; ++level) {
        for (StepTarget target : statementsOfCall(runs, here.calls[level], level, *root)) {
            target.inCaller = level < depth;
            if (!target.inCaller || target.line != here.lineAt(level).second) {
                targets.statements.push_back(target);
            }
        }
    }
    return targets;
}

} // namespace stopline::debuginfo
