#include "replay/seeker/questions/lines/deciding_branches.h"

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"

#include <climits>
#include <cstring>

namespace stopline::seek {

std::string DecidingBranches::codeOf(const Function& function) const {
    return DetourView(m_memory).code(function.begin, function.end - function.begin);
}

void DecidingBranches::add(Address instruction) {
    constexpr std::size_t kMostUncalled = 16;
    const Function* part = m_image.functionAt(instruction);
    const Function* function =
        part != nullptr && part->hotPart != 0 ? m_image.functionAt(part->hotPart) : part;
    if (function == nullptr) {
        return;
    }
    if (m_counts.mostIn(function->begin, function->end) != 0) {
        const std::map<Address, std::string> code{{function->begin, codeOf(*function)},
                                                  {part->begin, codeOf(*part)}};
        const expression::FlowGraph graph = graphWithEnds(m_memory.pid(), code, function->begin);
        if (graph.instructionAt(instruction) != instruction) {
            return addJumpsTo(*part, instruction);
        }
        addBranches(graph, instruction);
        addWaysPast(graph, instruction);
    } else if (std::ranges::count(m_uncalled, function) == 0 && m_uncalled.size() < kMostUncalled) {
        m_uncalled.push_back(function);
        addCallsOf(*function);
    }
}

void DecidingBranches::addJumpsTo(const Function& function, Address nop) {
    for (const flow::Instruction* jump : m_code.instructionsOf(m_memory, function)) {
        if (jump->target() != nop) {
            continue;
        }
        if (m_counts.at(jump->address) == 0 || !jump->fallsThrough) {
            add(jump->address);
            continue;
        }
        const flow::Instruction* next = m_code.at(m_memory, nextBranchFrom(jump->next, nop));
        const bool goesOn =
            next != nullptr && next->address > jump->address &&
            m_statements.firstLineOf(next->address) == m_statements.firstLineOf(jump->address);
        for (const Way way : {Way{jump->address, true, true}, Way{jump->address, false, false}}) {
            if ((way.leadsToLine || !goesOn) && way.countIn(m_counts) != 0) {
                m_ways.insert(way);
            }
        }
    }
}

// A call ends with the distance to its target. So does the instruction that hands a region to OpenMP.
void DecidingBranches::addCallsOf(const Function& callee) {
    const std::vector<Address>& statements = m_image.statements();
    for (auto next = statements.begin(); next != statements.end();) {
        m_asked.inquiry.tick();
        const Function* caller = m_image.functionAt(*next++);
        if (caller == nullptr) {
            continue;
        }
        next = std::lower_bound(next, statements.end(), caller->end);
        const std::string code = m_memory.read(caller->begin, caller->end - caller->begin);
        std::int32_t distance = 0;
        for (std::size_t end = sizeof distance; end <= code.size(); ++end) {
            std::memcpy(&distance, &code[end - sizeof distance], sizeof distance);
            if (distance == 0 || caller->begin + end + Address(std::int64_t{distance}) != callee.begin) {
                continue;
            }
            for (const flow::Instruction* one : m_code.instructionsOf(m_memory, *caller)) {
                if (one->next == caller->begin + end && m_counts.at(one->address) == 0 &&
                    std::ranges::count(one->arguments, callee.begin, &flow::Argument::constant) != 0) {
                    add(one->address);
                }
            }
        }
    }
}

Address DecidingBranches::nextBranchFrom(Address code, Address avoided) {
    constexpr int kMostInstructions = 200;
    for (int i = 0; i < kMostInstructions && code != avoided; ++i) {
        const flow::Instruction* one = m_code.at(m_memory, code);
        if (one == nullptr) {
            break;
        }
        if (one->branch == flow::Instruction::Branch::Jump && one->fallsThrough) {
            return code;
        }
        code = one->fallsThrough ? one->next : one->target();
    }
    return 0;
}

bool DecidingBranches::isLoopTest(const expression::FlowGraph& graph, const flow::Instruction& jump) {
    const expression::FlowGraph::Loop* loop = graph.loopAround(jump.address);
    return loop != nullptr && std::ranges::count(loop->exits, jump.address) != 0 &&
           (jump.target() == loop->header ||
            m_statements.firstLineOf(jump.address) == m_statements.firstLineOf(loop->header));
}

void DecidingBranches::addWaysPast(const expression::FlowGraph& graph, Address instruction) {
    const expression::FlowGraph::Loop* loop = graph.loopAround(instruction);
    const Address header = loop != nullptr ? loop->header : 0;
    const std::set<Address> before = graph.leadingTo(instruction, {header});
    for (const Address code : before) {
        const flow::Instruction* jump =
            code != instruction && m_counts.at(code) != 0 ? m_code.at(m_memory, code) : nullptr;
        if (jump == nullptr || jump->branch != flow::Instruction::Branch::Jump || !jump->fallsThrough ||
            (graph.loopAround(code) == loop && isLoopTest(graph, *jump))) {
            continue;
        }
        for (const bool isTaken : {true, false}) {
            Address next = isTaken ? jump->target() : jump->next;
            for (const flow::Instruction* one = m_code.at(m_memory, next);
                 one != nullptr && one->name == "nop" && graph.instructionAt(next) != next;
                 one = m_code.at(m_memory, next)) {
                next = one->next;
            }
            const Way way{code, isTaken, false};
            if ((next == header || !before.contains(next)) && way.countIn(m_counts) != 0) {
                m_ways.insert(way);
            }
        }
    }
}

void DecidingBranches::addBranches(const expression::FlowGraph& graph, Address instruction) {
    for (const Address jump : graph.jumpsControlling(instruction)) {
        const flow::Instruction* table = m_code.at(m_memory, jump);
        if (table != nullptr && !table->fallsThrough && m_counts.at(jump) != 0) {
            if (m_counts.at(instruction) == 0) {
                m_ways.insert({jump, std::nullopt, false});
            }
            return;
        }
    }
    auto branches = graph.branchesDeciding({instruction});
    std::erase_if(branches, [this](const auto& one) { return m_counts.at(one.first) == 0; });

    // A condition with && or || has several jumps, which count as one branch.
    int nearest = INT_MAX;
    std::set<int> statements;
    for (const auto& [jump, distances] : branches) {
        const int distance = std::ranges::min(distances);
        if (distance < nearest) {
            nearest = distance;
            statements.clear();
        }
        if (distance == nearest) {
            statements.insert(m_statements.firstLineOf(jump));
        }
    }
    for (const auto& [jump, distances] : branches) {
        const int statement = m_statements.firstLineOf(jump);
        const flow::Instruction* branch = m_code.at(m_memory, jump);
        if (!statements.contains(statement) || branch == nullptr || !branch->fallsThrough) {
            continue;
        }
        for (const bool isTaken : {true, false}) {
            const Address next = nextBranchFrom(isTaken ? branch->target() : branch->next, instruction);
            const bool goesOn =
                next > jump && branches.contains(next) && m_statements.firstLineOf(next) == statement;
            const Way way{jump, isTaken, distances[isTaken ? 0 : 1] < distances[isTaken ? 1 : 0]};
            // Another iteration of a loop before the line decides nothing yet.
            const bool repeats = !way.leadsToLine && m_counts.at(instruction) != 0 &&
                                 isLoopTest(graph, *branch) &&
                                 !graph.loopAround(jump)->body.contains(instruction);
            if (!goesOn && !repeats && way.countIn(m_counts) != 0) {
                m_ways.insert(way);
            }
        }
    }
}

} // namespace stopline::seek
