#include "replay/seeker/mechanisms/expression/fortran_loops.h"

#include <algorithm>

namespace stopline::expression {

namespace {

using Loops = std::vector<const FlowGraph::Loop*>;
using Rows = std::vector<std::uint64_t>;
/// Conditional jumps, each with one of its two ways.
using Ways = std::set<std::pair<std::uint64_t, std::size_t>>;

Loops innermostOf(Loops loops) {
    const Loops all = loops;
    std::erase_if(loops, [&all](const auto* loop) {
        return std::ranges::any_of(
            all, [loop](const auto* other) { return other != loop && loop->body.contains(other->header); });
    });
    return loops;
}

/// Control can go from one to the other, without another iteration of the loop around `to`.
bool leadsTo(const FlowGraph& graph, std::uint64_t from, std::uint64_t to, const FlowGraph::Loop* around) {
    return graph.leadingTo(to, around != nullptr ? std::set{around->header} : std::set<std::uint64_t>())
        .contains(from);
}

/// The copies of the body that run before or after the `loops`, for the iterations that do not fill a step.
std::vector<Rows> peeledFrom(const FlowGraph& graph, const Loops& loops, const FortranLine& line) {
    std::map<Ways, Rows> before;
    std::map<Ways, Rows> after;
    for (const auto& [row, begins] : line.mayBeSplit ? line.rows : decltype(line.rows)()) {
        const FlowGraph::Loop* around = graph.loopAround(row);
        Loops beside = loops;
        // They can lie deeper, where the compiler has copied the end of the outer loop and so nested it.
        std::erase_if(beside, [&](const auto* loop) {
            return loop == around || (around != nullptr && !around->body.contains(loop->header));
        });
        const auto anyLoop = [&beside](const auto& holds) {
            return std::ranges::any_of(beside, holds, &FlowGraph::Loop::header);
        };
        const std::uint64_t address = row;
        if (beside.empty() || anyLoop([&](std::uint64_t header) {
                return graph.commonDominator(address, header) == address;
            })) {
            continue; // it prepares a loop
        }
        Ways ways;
        bool follows = false;
        for (const auto& branch : graph.branchesDeciding({row})) {
            const std::uint64_t jump = branch.first;
            follows = follows ||
                      (std::ranges::count(loops, graph.loopAround(jump)) == 0 &&
                       (around == nullptr ||
                        (around->body.contains(jump) && std::ranges::count(around->exits, jump) == 0)) &&
                       anyLoop([&](std::uint64_t header) { return leadsTo(graph, header, jump, around); }));
            for (std::size_t way = 0; way < branch.second.size(); ++way) {
                if (branch.second[way] == 0) {
                    ways.emplace(jump, way);
                }
            }
        }
        if (follows) {
            after[ways].push_back(row);
        } else if (std::ranges::any_of(beside, [&](const auto* loop) {
                       return graph.loopAround(loop->header, loop) == around &&
                              leadsTo(graph, address, loop->header, around);
                   })) {
            before[ways].push_back(row);
        }
    }
    std::vector<Rows> copies;
    std::ranges::transform(before, std::back_inserter(copies),
                           [](const auto& group) { return group.second; });
    for (const auto& group : after) { // code that always runs on into another group only prepares it
        if (std::ranges::none_of(after, [&group](const auto& other) {
                return &other != &group && std::ranges::includes(other.first, group.first);
            })) {
            copies.push_back(group.second);
        }
    }
    return copies;
}

LinePiece pieceOf(const FlowGraph& graph, const FortranLine& line, const Rows& rows) {
    Rows marked = rows;
    std::erase_if(marked, [&line](std::uint64_t row) { return !line.rows.at(row); });
    return {graph.entriesAmong(marked.empty() ? rows : marked), rows};
}

/// Enters the piece before all of the statement's `own` loops and their copies, if possible at a row.
void enterBefore(const FlowGraph& graph, const FlowGraph::Loop& outer, const Loops& own,
                 const FortranLine& line, LinePiece& piece) {
    std::uint64_t last = own.front()->header;
    for (const auto* loop : own) {
        last = graph.commonDominator(last, loop->header);
    }
    for (const Rows& copy : peeledFrom(graph, own, line)) {
        const std::uint64_t common = graph.commonDominator(last, copy.front());
        last = outer.body.contains(common) ? common : last;
    }
    piece.entries = {std::ranges::count(own, last, &FlowGraph::Loop::header) == 0 ? last
                                                                                  : graph.dominatorOf(last)};
    while (std::ranges::count(piece.rows, last) == 0 && graph.dominatorOf(last) != last) {
        last = graph.dominatorOf(last);
    }
    if (std::ranges::count(piece.rows, last) != 0) {
        piece.entries = {last};
    }
}

} // namespace

std::vector<LinePiece> piecesInDoLoops(const FlowGraph& graph, const FortranLine& line) {
    // The test of an array statement's loop has the statement's line. So can that of a vectorised DO loop.
    const bool isScalar = line.source.isScalarAssignment(line.number);
    const auto endsDoLoop = [&](std::uint64_t exit) { return isScalar || line.lineAt(exit) != line.number; };
    Loops all;
    Loops doLoops;
    for (const FlowGraph::Loop& loop : graph.loops()) {
        if (std::ranges::any_of(line.rows,
                                [&loop](const auto& row) { return loop.body.contains(row.first); })) {
            all.push_back(&loop);
            if (std::ranges::any_of(loop.exits, endsDoLoop)) {
                doLoops.push_back(&loop);
            }
        }
    }
    all = innermostOf(all);
    doLoops = innermostOf(doLoops);
    const bool hasOwnLoops = std::ranges::find_first_of(doLoops, all) == doLoops.end();
    std::vector<LinePiece> pieces;
    for (const auto* loop : hasOwnLoops ? doLoops : all) {
        Rows rows;
        for (const auto& [row, begins] : line.rows) {
            if (graph.loopAround(row) == loop) {
                rows.push_back(row);
            }
        }
        Loops own = all;
        std::erase_if(own,
                      [loop](const auto* one) { return one == loop || !loop->body.contains(one->header); });
        if (!rows.empty() || !own.empty()) {
            pieces.push_back(pieceOf(graph, line, rows));
            if (!own.empty()) {
                enterBefore(graph, *loop, own, line, pieces.back());
            }
        }
    }
    for (const Rows& copy : hasOwnLoops ? std::vector<Rows>() : peeledFrom(graph, all, line)) {
        pieces.push_back(pieceOf(graph, line, copy));
    }
    return pieces;
}

} // namespace stopline::expression
