#include "replay/seeker/mechanisms/lines/misplaced_rows.h"

#include "gdbmi/debuginfo/code_in_file.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/construct_heads.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/lines/array_loops.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// The code that shares a parallel loop among the threads can have the line of any statement in that loop.
bool isGeneratedStart(const Function& function, Address code) {
    if (!isParallelRegion(function) || function.body == function.begin) {
        return false;
    }
    const Row& own = function.rowAt(code);
    const auto first = std::ranges::find_if(
        function.rows, [&function](const Row& row) { return !row.sameLine(function.rows.front()); });
    if (first == function.rows.end() || first->address != code) {
        return false;
    }
    return std::ranges::any_of(function.rows, [&](const Row& row) {
        return row.file == own.file && function.rows.front().line + 1 < row.line && row.line < own.line;
    });
}

/// The jump that closes an endless DO, which only some paths take. Also a first call that has the END's line.
std::set<Address> rowsWithoutStatement(const debuginfo::FortranSource& source, const Function& function,
                                       const std::map<Address, int>& lines) {
    std::set<Address> rows;
    for (const auto& [address, line] : lines) {
        const auto statement = std::ranges::lower_bound(source.statements(), line, {},
                                                        &debuginfo::FortranSource::Statement::lastLine);
        const std::string text = statement != source.statements().end() ? statement->text : std::string();
        const bool ends = text.starts_with("endprogram") || text.starts_with("endsubroutine") ||
                          text.starts_with("endfunction") || text == "end";
        const bool isEarly = address == function.body && address != lines.rbegin()->first;
        if (text == "do" || text.ends_with(":do") || (ends && isEarly)) {
            rows.insert(address);
        }
    }
    return rows;
}

} // namespace

std::string codeInFileAt(ProgramImage& image, Address address, std::uint64_t size) {
    Dwfl_Module* module = image.files().withDebugInformation(image.files().fileAt(address));
    return module != nullptr ? std::string(debuginfo::codeInFile(module, address, size)) : std::string();
}

std::vector<flow::Instruction> instructionsInFile(ProgramImage& image, Address begin, Address end) {
    const std::string code = codeInFileAt(image, begin, end - begin);
    const flow::Decoder decoder;
    std::vector<flow::Instruction> all;
    for (auto one = decoder.decode(code, begin); one;
         one = decoder.decode(std::string_view(code).substr(one->next - begin), one->next)) {
        all.push_back(*one);
    }
    return all;
}

bool MisplacedRows::contains(const Function& function, Address code) {
    if (isGeneratedStart(function, code)) {
        return true;
    }
    return source::isFortranFile(*function.rowAt(code).file) &&
           (leavesLoop(function, code) || headsOf(function).all.contains(code) ||
            isInArrayLoop(function, code));
}

bool MisplacedRows::isInArrayLoop(const Function& function, Address code) {
    const std::map<Address, Address>& loops = headsOf(function).arrayLoops;
    const auto later = loops.upper_bound(code);
    return later != loops.begin() && code < std::prev(later)->second;
}

int MisplacedRows::selectionAt(const Function& function, Address code) {
    const std::map<Address, int>& selections = headsOf(function).selections;
    const auto found = selections.find(function.rowAt(code).address);
    return found != selections.end() ? found->second : 0;
}

const MisplacedRows::Heads& MisplacedRows::headsOf(const Function& function) {
    const auto [heads, isNew] = m_heads.try_emplace(&function);
    const bool mayBeUnoptimised = function.body != function.begin;
    if (const std::string* file = function.rows.front().file;
        isNew && mayBeUnoptimised && source::isFortranFile(*file)) {
        if (!m_sources.contains(file)) {
            m_sources.emplace(file, debuginfo::FortranSource::read(*file));
        }
        std::map<Address, int> lines;
        for (const Row& row : function.rows) {
            if (row.file == file) {
                lines.emplace(row.address, row.line);
            }
        }
        heads->second.all = expression::rowsOfConstructHeads(m_sources.at(file), lines);
        heads->second.all.merge(rowsWithoutStatement(m_sources.at(file), function, lines));
        heads->second.selections = expression::rowsOfSelections(m_sources.at(file), lines);
        heads->second.arrayLoops = arrayLoopsOf(m_image, function);
    }
    return heads->second;
}

// Another line jumps into the middle of a row only for generated code, or for the test of a loop's head.
Address MisplacedRows::ownEnd(const Function& function, Address begin, Address end) {
    const std::map<Address, Address>& loops = headsOf(function).arrayLoops;
    if (const auto loop = loops.upper_bound(begin); loop != loops.end()) {
        end = std::min(end, loop->first);
    }
    if (!isParallelRegion(function)) {
        return end;
    }
    const auto [generated, isNew] = m_generated.try_emplace(&function);
    if (isNew) {
        for (const flow::Instruction& jump : instructionsInFile(m_image, function.begin, function.end)) {
            const Address target = jump.target();
            if (function.begin <= target && target < function.end &&
                !function.rowAt(target).sameLine(function.rowAt(jump.address))) {
                generated->second.insert(target);
            }
        }
        const std::string code = codeInFileAt(m_image, function.begin, function.end - function.begin);
        const expression::FlowGraph graph({{function.begin, code}}, function.begin);
        for (const expression::FlowGraph::Loop& loop : graph.loops()) {
            generated->second.erase(loop.header);
        }
    }
    const auto first = generated->second.upper_bound(begin);
    return first != generated->second.end() ? std::min(*first, end) : end;
}

bool MisplacedRows::leavesLoop(const Function& function, Address code) {
    const bool isOneByte = function.rowAt(code).address == code && function.rowAt(code + 1).address != code;
    if (!isOneByte) {
        return false;
    }
    const auto [exits, isNew] = m_exits.try_emplace(&function);
    if (isNew) {
        // Only the test of a DO loop makes a number of its comparison before it jumps.
        const std::vector<flow::Instruction> all = instructionsInFile(m_image, function.begin, function.end);
        for (std::size_t i = 3; i < all.size(); ++i) {
            if (all[i - 3].name.starts_with("set") && all[i - 2].name == "movzx" &&
                all[i - 1].name == "test") {
                exits->second.insert(all[i].target());
            }
        }
    }
    return exits->second.contains(code);
}

} // namespace stopline::seek
