#include "replay/seeker/questions/lines/line_count.h"

#include <algorithm>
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

} // namespace stopline::seek
