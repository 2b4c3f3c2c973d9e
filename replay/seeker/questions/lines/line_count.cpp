#include "replay/seeker/questions/lines/line_count.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"

#include <algorithm>
#include <filesystem>
#include <ranges>

namespace stopline::seek {

namespace {

/// The loop that repeats an `omp atomic` update of a real number begins in this code.
bool retriesAtomicUpdate(ProgramImage& image, const LineTable::Code& code, Address end) {
    constexpr Address kMostBytes = 64;
    bool exchanges = false;
    for (const flow::Instruction& one :
         instructionsInFile(image, code.begin, std::min(end + kMostBytes, code.function->end))) {
        exchanges = exchanges || one.name == "cmpxchg";
        if (one.branch == flow::Instruction::Branch::Jump) {
            return exchanges && code.begin < one.target() && one.target() < end;
        }
    }
    return false;
}

std::uint64_t busiestIn(const LineTable& table, const LineTable::Code& code, const scan::CodeCounts& counts) {
    const Address end = table.misplaced().ownEnd(*code.function, code.begin, code.end);
    const std::uint64_t first = counts.at(code.begin);
    const std::uint64_t most = counts.mostIn(code.begin, std::max(end, code.begin + 1));
    return most > first && retriesAtomicUpdate(table.image(), code, end) ? first : most;
}

std::uint64_t executionsOf(const FunctionCopy& copy, const scan::CodeCounts& counts) {
    std::uint64_t tests = 0;
    for (const auto& [jump, leavesIfTaken] : copy.finalTests()) {
        tests += counts.at(jump) + counts.ofWay(jump, leavesIfTaken);
    }
    std::uint64_t passes = 0;
    for (const auto& [address, stop] : copy.stops()) {
        passes += counts.at(address);
    }
    return std::max(tests, passes);
}

/// The count of a line in one optimised function, if its rows alone tell it. The stops are much slower to
/// find.
std::optional<std::uint64_t> evidentCount(const LineTable::Rows& rows, const scan::CodeCounts& counts) {
    std::map<int, std::uint64_t> marks; // by column
    std::set<int> columns;
    std::set<std::uint64_t> passes;
    for (const LineTable::Code& code : rows) {
        if (code.isStatement && code.unit->marksStatements) {
            marks[code.column] += counts.at(code.begin);
        }
        columns.insert(code.column);
        passes.insert(counts.mostIn(code.begin, std::max(code.end, code.begin + 1)));
    }
    if (!marks.empty()) {
        return std::ranges::max(marks | std::views::values);
    }
    const bool isOneCopy = rows.front().unit->marksStatements && columns.size() == rows.size();
    const bool isEvident =
        passes.size() == 1 && (*passes.begin() == 0 || (isOneCopy && *passes.begin() == 1));
    return isEvident ? std::optional(*passes.begin()) : std::nullopt;
}

} // namespace

LineCount countLine(const LineResolver& lines, const LineTable::Rows& rows, const scan::CodeCounts& counts) {
    std::map<Address, LineTable::Rows> functions;
    for (const LineTable::Code& code : rows) {
        functions[code.entry()].push_back(code);
    }
    LineCount result{rows.at(0).line};
    for (const auto& [entry, own] : functions) {
        const bool isOptimised = own.front().isOptimised();
        result.isBlurred = result.isBlurred || isOptimised;
        if (!isOptimised || !own.front().unit->isComplete) {
            std::uint64_t busiest = 0;
            for (const LineTable::Code& code : own) {
                busiest = std::max(busiest, busiestIn(lines.table(), code, counts));
            }
            result.count += busiest;
        } else if (const auto count = evidentCount(own, counts)) {
            result.count += *count;
        } else {
            for (const FunctionCopy& copy : lines.copiesOf(own, HeadVisits::Tests)) {
                result.count += executionsOf(copy, counts);
            }
        }
    }
    return result;
}

std::set<int> linesBesideLostBranches(const std::string& file, int first, int last,
                                      const std::set<int>& withCode) {
    const std::string text = source::readText(file);
    const source::SourceFile scanned(text, source::formOf(file, text));
    const std::vector<source::Statement> statements = scanned.statements();
    const auto hasCode = [&withCode](const source::Statement& one) {
        return withCode.lower_bound(one.firstLine()) != withCode.upper_bound(one.lastLine());
    };
    std::set<int> lines;
    for (const source::Statement& lost : statements) {
        if (lost.firstLine() < first || last < lost.firstLine() || hasCode(lost)) {
            continue;
        }
        const std::vector<expression::AssignedName> targets = expression::assignedBy(lost);
        if (targets.empty()) {
            continue;
        }
        for (const expression::Construct& choice :
             expression::constructsAround(statements, lost.firstLine())) {
            if (choice.kind != expression::Construct::Kind::Choice) {
                break;
            }
            for (const source::Statement& one : statements) {
                const int line = one.firstLine();
                if (choice.firstLine < line && line <= choice.lastLine && withCode.contains(line) &&
                    choice.branchOf(line) != choice.branchOf(lost.firstLine()) &&
                    std::ranges::count(expression::assignedBy(one), targets.front().text,
                                       &expression::AssignedName::text) != 0) {
                    lines.insert(line);
                }
            }
        }
    }
    return lines;
}

bool lacksMarks(const LineTable::Rows& rows) {
    return !rows.empty() && std::ranges::all_of(rows, [](const LineTable::Code& code) {
        return !(code.isStatement && code.unit->marksStatements) && code.isOptimised();
    });
}

std::string doubtOnMergedLines(const std::string& file, const std::set<int>& lines) {
    std::string places;
    for (const int line : lines) {
        places += (places.empty() ? std::filesystem::path(file).filename().string() + ':' : ", ") +
                  std::to_string(line);
    }
    return "may share the code of " + places +
           " with other branches, so a count there can include theirs, even if the line never ran";
}

} // namespace stopline::seek
