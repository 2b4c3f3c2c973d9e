#include "replay/seeker/mechanisms/lines/array_loops.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/lines/misplaced_rows.h"

#include <algorithm>

namespace stopline::seek {

namespace {

bool isUnoptimised(ProgramImage& image, const Function& function) try {
    return !expression::Scope::ofCondition(image.files(), function.body).optimised;
} catch (const expression::Unsupported&) {
    return false;
}

/// The statement is a loop of the source, or can be the whole body of one without a head. But the loop in a
/// test such as `if (any(a < 0)) exit` is that of the reduction.
bool mayRepeatItself(const source::Statement& statement) {
    const std::set<std::string> words = expression::namesIn(statement);
    const auto hasOneOf = [&words](std::initializer_list<const char*> wanted) {
        return std::ranges::any_of(wanted, [&words](const char* word) { return words.contains(word); });
    };
    const bool reduces = hasOneOf({"all", "any", "count", "dot_product", "findloc", "maxloc", "maxval",
                                   "minloc", "minval", "norm2", "product", "sum"});
    return hasOneOf({"do", "dowhile", "enddo"}) ||
           (!reduces && hasOneOf({"exit", "return", "go", "goto", "stop"}));
}

} // namespace

std::map<Address, Address> arrayLoopsOf(ProgramImage& image, const Function& function) {
    std::map<Address, Address> ranges;
    const std::string& path = *function.rows.front().file;
    if (function.body == function.begin || !source::isFortranFile(path) || !isUnoptimised(image, function)) {
        return ranges;
    }
    const expression::FlowGraph graph(
        {{function.begin, codeInFileAt(image, function.begin, function.end - function.begin)}},
        function.begin);
    const std::string text = graph.loops().empty() ? std::string() : source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text));
    const std::vector<source::Statement> statements = file.statementsByLine();
    for (const expression::FlowGraph::Loop& loop : graph.loops()) {
        const auto statement = std::ranges::lower_bound(statements, function.rowAt(loop.header).line, {},
                                                        &source::Statement::lastLine);
        const auto isOwn = [&](Address code) {
            const Row& row = function.rowAt(code);
            return *row.file == path && statement->firstLine() <= row.line &&
                   row.line <= statement->lastLine();
        };
        const Address first = *loop.body.begin();
        const Address last = *loop.body.rbegin();
        const auto later = ranges.upper_bound(first);
        const bool isNested = later != ranges.begin() && first < std::prev(later)->second;
        // A statement that begins with its loop would be left without code.
        if (isNested || statement == statements.end() || !isOwn(first - 1) || mayRepeatItself(*statement) ||
            !std::ranges::all_of(loop.body, isOwn)) {
            continue;
        }
        // In an OpenMP region, the next statements can lie between the loop's test and its body.
        Address begin = first;
        const Address end = std::min(last + processor::kLongestInstruction, function.end);
        for (const flow::Instruction& one : instructionsInFile(image, first, end)) {
            if (one.address > last) {
                break;
            }
            if (isOwn(one.address)) {
                ranges[begin] = one.next;
            } else {
                begin = one.next;
            }
        }
    }
    return ranges;
}

} // namespace stopline::seek
