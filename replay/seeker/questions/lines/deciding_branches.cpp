#include "replay/seeker/questions/lines/deciding_branches.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/questions/lines/bypasses.h"
#include "replay/seeker/questions/lines/dead_ends.h"
#include "replay/seeker/questions/lines/later_tests.h"

#include <climits>
#include <cstring>

namespace stopline::seek {

namespace {

bool isLoopOfSource(const expression::Construct& one) {
    return one.kind == expression::Construct::Kind::Loop;
}

/// It has one `if`, whose body stands in the same line, and no other branch.
bool isIfWithBody(const source::Statement& statement) {
    static const std::set<std::string> kOthers{"for", "while", "do", "switch", "then", "?"};
    int conditions = 0;
    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        const std::string word = expression::wordAt(statement, at);
        conditions += word == "if" ? 1 : 0;
        if (kOthers.contains(word) || (word == "else" && conditions != 0)) {
            return false;
        }
    }
    const std::string& last = statement.tokens.back().text;
    return conditions == 1 && (statement.ignoresCase || last == ";" || last == "}");
}

bool isCxxFunction(const Function& function) {
    const std::string& file = *function.rows.front().file;
    return !source::isFortranFile(file) && !file.ends_with(".c");
}

} // namespace

// The counts have no edges for tables and returns. Those are what remains of the count of their target.
std::uint64_t DecidingBranches::Way::countIn(const scan::CodeCounts& counts) const {
    if (kind == Kind::Taken || kind == Kind::NotTaken) {
        return counts.ofWay(jump, kind == Kind::Taken);
    }
    if (target == 0) {
        return counts.at(jump);
    }
    std::uint64_t arrivals = counts.at(target);
    for (const FunctionEdges::Edge& other : others) {
        arrivals -= std::min(arrivals, other.countIn(counts));
    }
    const std::uint64_t all = counts.at(jump);
    return kind == Kind::Table ? std::min(arrivals, all) : all - std::min(all, arrivals + underWay);
}

const FunctionEdges& DecidingBranches::edgesOf(const Function& part) {
    return m_edges.try_emplace(&part, m_image, m_memory, m_code, part).first->second;
}

Spot DecidingBranches::statementOf(Address jump) {
    Spot place = m_statements.placeOf(jump);
    const Function* function = m_image.functionAt(jump);
    const flow::Instruction* instruction = m_code.at(m_memory, jump);
    if (function == nullptr || instruction == nullptr) {
        return place;
    }
    if (const int selection = m_misplaced.selectionAt(*function, jump); selection != 0) {
        place.line = selection;
    } else if (!instruction->fallsThrough && !hasCondition(place)) {
        // In optimised Fortran, the jump through a table has the line of some case.
        for (const expression::Construct& head : m_statements.constructsAround(place)) {
            Spot start = place;
            start.line = head.firstLine;
            const auto statement = m_statements.statementOf(start);
            if (statement && expression::namesIn(*statement).contains("select")) {
                return start;
            }
        }
    } else if (isParallelRegion(*function)) {
        // The tests of a parallel loop have the line of other code. Nothing else may leave that loop.
        const expression::FlowGraph::Loop* loop = edgesOf(*function).graph().loopAround(jump);
        for (const expression::Construct& head : m_statements.constructsAround(place)) {
            Spot start = place;
            start.line = head.firstLine;
            if (!isLoopOfSource(head)) {
                continue;
            }
            if (m_statements.followsDirective(start) &&
                (loop == nullptr || std::ranges::count(loop->exits, jump) != 0)) {
                return start;
            }
            if (loop != nullptr) {
                break;
            }
        }
    }
    return m_statements.startOf(place);
}

bool DecidingBranches::hasCondition(const Spot& place) {
    static const std::set<std::string> kWords{"if",     "else", "elseif", "for",    "while", "do", "switch",
                                              "select", "case", "where",  "forall", "?",     "&&", "||"};
    const auto statement = m_statements.statementOf(place);
    for (std::size_t at = 0; statement && at < statement->tokens.size(); ++at) {
        if (kWords.contains(expression::wordAt(*statement, at)) ||
            kWords.contains(statement->tokens[at].text)) {
            return true;
        }
    }
    return !statement; // without the source, nothing speaks against it
}

bool DecidingBranches::inOneStatement(Address jump, Address other) {
    return statementOf(jump).place() == statementOf(other).place();
}

void DecidingBranches::addIfUsed(const Way& way) {
    if (way.countIn(m_counts) != 0) {
        m_ways.insert(way);
    }
}

void DecidingBranches::addStatement(const Spot& statement, const std::set<Address>& copies,
                                    const std::vector<Address>& wanted) {
    std::set<Way> known = std::exchange(m_ways, {});
    Goal goal{.copies = copies};
    for (const Address instruction : wanted) {
        add(instruction, goal);
    }
    if (const Function* part = goal.guards.empty() ? nullptr : m_image.functionAt(wanted.front());
        part != nullptr && isOptimisedAt(m_image.files(), wanted.front())) {
        dropUnrelated(goal, *part);
    }
    // An `if` decides nothing if each of its ways runs straight into a copy. This happens where the compiler
    // jumps past a loop's test, which makes the `if` the exit of a loop that the source does not have.
    const auto reachesCopy = [&](Address code) {
        return nextBranchFrom(code, 0) != 0 && std::ranges::any_of(goal.copies, [&](Address copy) {
                   return nextBranchFrom(code, copy) == 0;
               });
    };
    std::erase_if(m_ways, [&](const Way& way) {
        const flow::Instruction* jump = m_code.at(m_memory, way.jump);
        if (goal.copies.size() < 2 || jump == nullptr || !isConditionalJump(*jump)) {
            return false;
        }
        const Spot test = statementOf(way.jump);
        const auto text = m_statements.statementOf(test);
        return text && expression::wordAt(*text, 0) == "if" && test.place() != statement.place() &&
               reachesCopy(jump->next) && reachesCopy(jump->target());
    });
    const std::size_t later = std::erase_if(m_ways, [&](const Way& way) {
        const Spot test = statementOf(way.jump);
        return way.kind != Way::Kind::Exception && isOptimisedAt(m_image.files(), way.jump) &&
               hasCondition(test) && onlyFollows(m_statements, test, statement);
    });
    m_hasLaterTest = m_hasLaterTest || later != 0;
    // The graph lets a call that never returns run on into the code behind it.
    DeadEnds deadEnds(m_image, m_memory, goal.copies);
    std::erase_if(m_ways, [&](const Way& way) {
        const flow::Instruction* jump = m_code.at(m_memory, way.jump);
        if (way.leadsToLine || jump == nullptr ||
            (way.kind != Way::Kind::Taken && way.kind != Way::Kind::NotTaken)) {
            return false;
        }
        return deadEnds.beginAt(way.kind == Way::Kind::Taken ? jump->next : jump->target());
    });
    for (const Address instruction : wanted) {
        if (m_spin) {
            addWaysOfSpin(*m_spin, instruction);
        }
    }
    m_ways.merge(known);
}

bool DecidingBranches::leavesLoopOf(const Goal& goal, const expression::FlowGraph& graph, Address jump) {
    return std::ranges::any_of(graph.loops(), [&](const expression::FlowGraph::Loop& loop) {
        return std::ranges::count(loop.exits, jump) != 0 &&
               std::ranges::any_of(goal.copies, [&loop](Address copy) { return loop.body.contains(copy); });
    });
}

void DecidingBranches::dropUnrelated(const Goal& goal, const Function& part) {
    std::map<std::string, bool> verdicts;
    const expression::FlowGraph& graph = edgesOf(part).graph();
    std::erase_if(m_ways, [&](const Way& way) {
        if (way.kind == Way::Kind::Exception || !graph.isReachable(way.jump)) {
            return false;
        }
        const Spot test = statementOf(way.jump);
        const auto [verdict, isNew] = verdicts.try_emplace(test.place());
        if (isNew) {
            verdict->second = isRelated(goal, part, test);
        }
        return !verdict->second;
    });
}

bool DecidingBranches::isRelated(const Goal& goal, const Function& part, const Spot& test) {
    const FunctionEdges& edges = edgesOf(part);
    const bool isGuard = goal.guards.contains(test.place());
    std::vector<Address> jumps;
    std::set<Address> guarding; // the jumps of the other guards
    bool followsGuards = true;
    for (const flow::Instruction* one : edges.instructions()) {
        if ((!isConditionalJump(*one) && edges.targetsOf(one->address).empty()) ||
            !edges.graph().isReachable(one->address)) {
            continue;
        }
        const Spot place = statementOf(one->address);
        if (place.place() == test.place()) {
            jumps.push_back(one->address);
        } else if (goal.guards.contains(place.place())) {
            guarding.insert(one->address);
            followsGuards = followsGuards && place.file == test.file && place.line < test.line;
        }
    }
    if (!isGuard) {
        guarding.insert(goal.copies.begin(), goal.copies.end());
    }
    // Where the compiler knows the outcome of a guard, only the mark of that statement is left.
    std::set<Address> marked = guarding;
    for (const Row& row : part.rows) {
        const std::string place = Spot{.moment = {}, .file = *row.file, .line = row.line}.place();
        if (row.statement && !source::isFortranFile(*row.file) && place != test.place() &&
            goal.guards.contains(place)) {
            marked.insert(row.address);
        }
    }
    const Address entry = edges.instructions().front()->address;
    return jumps.empty() || std::ranges::any_of(jumps, [&](Address jump) {
               if (leavesLoopOf(goal, edges.graph(), jump)) {
                   return true;
               }
               return bypassesOf(edges.graph(), entry, jump, marked).goOn() &&
                      (isGuard || !followsGuards ||
                       bypassesOf(edges.graph(), entry, jump, guarding).areComplete());
           });
}

bool DecidingBranches::isInSpin(Address jump) const {
    return m_spin &&
           std::ranges::any_of(m_spin->steps, [jump](const auto& step) { return step.first == jump; });
}

void DecidingBranches::addWaysOfSpin(const Spin& spin, Address instruction) {
    const Function* part = m_image.functionAt(instruction);
    if (part == nullptr) {
        return;
    }
    const expression::FlowGraph& graph = edgesOf(*part).graph();
    const auto leadsThere = [&](const StackFrame& frame) {
        return frame.function == part && graph.isReachable(instruction) &&
               graph.leadingTo(instruction, {}).contains(graph.instructionAt(frame.code));
    };
    if (std::ranges::none_of(spin.stack, leadsThere)) {
        return;
    }
    // The compiler can move the test out of the loop, and leave a jump to itself.
    const StackFrame& top = spin.stack.front();
    if (spin.steps.size() == 1 && top.function != nullptr && top.function->isAuthors()) {
        for (const auto& [jump, distances] : edgesOf(*top.function).graph().branchesDeciding({top.pc})) {
            const bool isTaken = distances[0] < distances[1];
            if (std::ranges::min(distances) == 0) {
                addIfUsed(Way::ofCondition(jump, isTaken, false));
            }
        }
    }
    for (const auto& [from, to] : spin.steps) {
        const Function* owner = m_image.functionAt(from);
        const flow::Instruction* jump =
            owner != nullptr && owner->isAuthors() ? m_code.at(m_memory, from) : nullptr;
        if (jump == nullptr || !isConditionalJump(*jump)) {
            continue;
        }
        // The tests of a loop around the instruction are among its usual ways.
        const expression::FlowGraph::Loop* loop = edgesOf(*owner).graph().loopAround(from);
        if (loop != nullptr && !loop->body.contains(instruction)) {
            addIfUsed(Way::ofCondition(from, to != jump->next, false));
        }
    }
}

void DecidingBranches::add(Address instruction, Goal& goal) {
    constexpr std::size_t kMostUncalled = 16;
    const Function* part = m_image.functionAt(instruction);
    const Function* function =
        part != nullptr && part->hotPart != 0 ? m_image.functionAt(part->hotPart) : part;
    if (function == nullptr) {
        return;
    }
    if (m_counts.mostIn(function->begin, function->end) != 0) {
        const FunctionEdges& edges = edgesOf(*part);
        if (edges.graph().instructionAt(instruction) != instruction) {
            addJumpsTo(*part, instruction, goal);
        } else if (!edges.graph().isReachable(instruction) && isCxxFunction(*function)) {
            m_hasHandler = true;
        } else {
            addBranches(edges, instruction, goal);
            addWaysPast(edges, instruction);
        }
    } else if (std::ranges::count(m_uncalled, function) == 0 && m_uncalled.size() < kMostUncalled) {
        m_uncalled.push_back(function);
        addCallsOf(*function);
    }
}

void DecidingBranches::addOwnTests(const std::vector<Address>& instructions) {
    std::map<const Function*, Spot> lines;
    for (const Address code : instructions) {
        const Spot line = m_statements.startOf(m_statements.placeOf(code));
        const auto statement = m_statements.statementOf(line);
        const std::set<std::string> words =
            statement ? expression::namesIn(*statement) : std::set<std::string>();
        if (words.contains("switch") || words.contains("select") || words.contains("if")) {
            std::erase_if(m_ways,
                          [&](const Way& way) { return statementOf(way.jump).place() == line.place(); });
        }
        if (statement && isIfWithBody(*statement) && m_image.functionAt(code) != nullptr) {
            lines.emplace(m_image.functionAt(code), line);
        }
    }
    for (const auto& [function, line] : lines) {
        addOwnTest(edgesOf(*function), line);
    }
}

// The body is the line's code between a jump of the line and the end of the line.
void DecidingBranches::addOwnTest(const FunctionEdges& edges, const Spot& line) {
    const auto isOwn = [&](Address code) {
        return m_statements.startOf(m_statements.placeOf(code)).place() == line.place();
    };
    const auto testsAgain = [&](Address code) {
        const flow::Instruction* one = m_code.at(m_memory, code);
        while (one != nullptr && isOwn(one->address) && one->fallsThrough && !isConditionalJump(*one)) {
            one = m_code.at(m_memory, one->next);
        }
        return one != nullptr && isConditionalJump(*one) && statementOf(one->address).place() == line.place();
    };
    const Function& function = *m_image.functionAt(line.pc);
    const auto beginsBody = [&](Address code) { // generated code can continue the row of the line
        const Address row = function.rowAt(code).address;
        const auto followsBody = [&edges](const FunctionEdges::Edge& edge) {
            return !edge.isTaken && edges.graph().isReachable(edge.from);
        };
        return isOwn(code) && m_misplaced.ownEnd(function, row, code + 1) > code &&
               std::ranges::none_of(edges.edgesInto(code), followsBody);
    };
    std::vector<Way> ways;
    for (const flow::Instruction* jump : edges.instructions()) {
        if (!isConditionalJump(*jump) || statementOf(jump->address).place() != line.place()) {
            continue;
        }
        for (const bool isTaken : {true, false}) {
            const Address next = isTaken ? jump->target() : jump->next;
            const auto* loop = edges.graph().loopAround(jump->address);
            const bool repeats = loop != nullptr && loop->header == next;
            if (repeats || !testsAgain(next)) {
                ways.push_back(Way::ofCondition(jump->address, isTaken, !repeats && beginsBody(next)));
            }
        }
    }
    // Otherwise the line table does not tell the body from the code after it.
    if (const auto held = std::ranges::count_if(ways, &Way::leadsToLine);
        held != 0 && held != std::ssize(ways)) {
        std::ranges::for_each(ways, [this](const Way& way) { addIfUsed(way); });
    }
}

void DecidingBranches::addJumpsTo(const Function& function, Address nop, Goal& goal) {
    for (const flow::Instruction* jump : m_code.instructionsOf(m_memory, function)) {
        if (jump->target() != nop) {
            continue;
        }
        if (m_counts.at(jump->address) == 0 || !jump->fallsThrough) {
            goal.copies.insert(jump->address);
            add(jump->address, goal);
            continue;
        }
        const Address next = nextBranchFrom(jump->next, nop);
        addIfUsed(Way::ofCondition(jump->address, true, true));
        if (next <= jump->address || !inOneStatement(next, jump->address)) {
            addIfUsed(Way::ofCondition(jump->address, false, false));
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
        std::map<std::string, std::set<Address>> calls; // by their statements
        std::int32_t distance = 0;
        for (std::size_t end = sizeof distance; end <= code.size(); ++end) {
            std::memcpy(&distance, &code[end - sizeof distance], sizeof distance);
            if (distance == 0 || caller->begin + end + Address(std::int64_t{distance}) != callee.begin) {
                continue;
            }
            for (const flow::Instruction* one : m_code.instructionsOf(m_memory, *caller)) {
                if (one->next == caller->begin + end && m_counts.at(one->address) == 0 &&
                    std::ranges::count(one->arguments, callee.begin, &flow::Argument::constant) != 0) {
                    std::string statement = statementOf(one->address).place();
                    for (const debuginfo::CodeLine& outer : m_statements.lineAt(one->address).callers) {
                        statement += ' ' + std::to_string(outer.line);
                    }
                    calls[statement].insert(one->address);
                }
            }
        }
        for (const auto& [statement, copies] : calls) {
            addStatement(statementOf(*copies.begin()), copies, {copies.begin(), copies.end()});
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
        if (one->branch == flow::Instruction::Branch::Jump && (one->fallsThrough || one->target() == 0)) {
            return code;
        }
        code = one->fallsThrough ? one->next : one->target();
    }
    return 0;
}

bool DecidingBranches::isLoopTest(const expression::FlowGraph& graph, const flow::Instruction& jump) {
    const expression::FlowGraph::Loop* loop = graph.loopAround(jump.address);
    return loop != nullptr && std::ranges::count(loop->exits, jump.address) != 0 &&
           (jump.target() == loop->header || inOneStatement(jump.address, loop->header));
}

void DecidingBranches::addExceptionsOf(const FunctionEdges& edges, const flow::Instruction& call) {
    const Function* function = m_image.functionAt(call.address);
    if (function == nullptr || !isCxxFunction(*function) || isParallelRegion(*function) ||
        m_counts.at(call.address) == m_counts.at(call.next)) {
        return;
    }
    Way way{.jump = call.address,
            .kind = Way::Kind::Exception,
            .target = call.next,
            .others = edges.edgesInto(call.next)};
    std::erase(way.others, FunctionEdges::Edge{call.address});
    if (way.countIn(m_counts) == 0) {
        return;
    }
    if (!m_lastStack) {
        m_lastStack = m_asked.search.at(m_range.intervals.back()->window.to).stack;
    }
    way.underWay = std::uint64_t(std::ranges::count(*m_lastStack, call.next, &StackFrame::pc));
    addIfUsed(way);
}

void DecidingBranches::addWaysPast(const FunctionEdges& edges, Address instruction) {
    const expression::FlowGraph& graph = edges.graph();
    const expression::FlowGraph::Loop* loop = graph.loopAround(instruction);
    const Address header = loop != nullptr ? loop->header : 0;
    const std::set<Address> before = graph.leadingTo(instruction, {header});
    for (const Address code : before) {
        const flow::Instruction* jump =
            code != instruction && m_counts.at(code) != 0 ? m_code.at(m_memory, code) : nullptr;
        if (jump != nullptr && jump->branch == flow::Instruction::Branch::Call) {
            addExceptionsOf(edges, *jump);
        }
        if (jump != nullptr && !edges.targetsOf(code).empty()) {
            for (const Way& way : casesOf(edges, code, instruction)) {
                if (!way.leadsToLine && (way.target == header || !before.contains(way.target)) &&
                    way.target != 0) {
                    addIfUsed(way);
                }
            }
        }
        if (jump == nullptr || !isConditionalJump(*jump) ||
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
            if (next == header || !before.contains(next)) {
                addIfUsed(Way::ofCondition(code, isTaken, false));
            }
        }
    }
}

std::vector<DecidingBranches::Way> DecidingBranches::casesOf(const FunctionEdges& edges, Address table,
                                                             Address instruction) {
    std::vector<Way> ways;
    if (edges.targetsOf(table).empty()) {
        if (m_counts.at(instruction) == 0) {
            ways.push_back({.jump = table, .kind = Way::Kind::Table});
        }
        return ways;
    }
    std::set<Address> tests{table};
    for (const flow::Instruction* one : edges.instructions()) {
        if (isConditionalJump(*one) && inOneStatement(one->address, table)) {
            tests.insert(one->address);
        }
    }
    std::set<Address> barriers = tests;
    if (const expression::FlowGraph::Loop* loop = edges.graph().loopAround(table)) {
        barriers.insert(loop->header);
    }
    const std::set<Address> before = edges.graph().leadingTo(instruction, barriers);
    const auto leadsThere = [&](Address code) {
        while (edges.graph().instructionAt(code) != code && m_code.at(m_memory, code) != nullptr) {
            code = m_code.at(m_memory, code)->next; // padding
        }
        return before.contains(code) && !barriers.contains(code);
    };
    for (const Address target : edges.targetsOf(table)) {
        ways.push_back({.jump = table,
                        .kind = Way::Kind::Table,
                        .leadsToLine = leadsThere(target),
                        .target = target,
                        .others = edges.edgesInto(target)});
    }
    for (const Address test : tests) {
        const flow::Instruction& jump = *m_code.at(m_memory, test);
        for (const bool isTaken : {true, false}) {
            const Address next = isTaken ? jump.target() : jump.next;
            const Address later = test != table ? nextBranchFrom(next, instruction) : table;
            const bool goesOn =
                tests.contains(later) && (later == table || later > test) && inOneStatement(next, table);
            if (test != table && !goesOn) {
                ways.push_back(Way::ofCondition(test, isTaken, leadsThere(next)));
            }
        }
    }
    return ways;
}

void DecidingBranches::addBranches(const FunctionEdges& edges, Address instruction, Goal& goal) {
    const expression::FlowGraph& graph = edges.graph();
    for (const Address jump : graph.jumpsControlling(instruction)) {
        const flow::Instruction* table = m_code.at(m_memory, jump);
        if (table != nullptr && !table->fallsThrough && m_counts.at(jump) != 0) {
            for (const Way& way : casesOf(edges, jump, instruction)) {
                addIfUsed(way);
            }
            return;
        }
    }
    auto branches = graph.branchesDeciding({instruction});
    const auto onlyChoosesCopy = [&](Address jump) {
        return goal.copies.size() > 1 && !goal.copies.contains(jump) && !leavesLoopOf(goal, graph, jump) &&
               !bypassesOf(graph, edges.instructions().front()->address, jump, goal.copies).areComplete();
    };
    std::erase_if(branches,
                  [&](const auto& one) { return m_counts.at(one.first) == 0 || onlyChoosesCopy(one.first); });

    // A condition with && or || has several jumps, which count as one branch.
    int nearest = INT_MAX;
    std::set<std::string> statements;
    for (const auto& [jump, distances] : branches) {
        const int distance = std::ranges::min(distances);
        if (distance < nearest) {
            nearest = distance;
            statements.clear();
        }
        if (distance == nearest) {
            statements.insert(statementOf(jump).place());
        }
    }
    goal.guards.insert(statements.begin(), statements.end());
    for (const auto& [jump, distances] : branches) {
        const flow::Instruction* branch = m_code.at(m_memory, jump);
        if (!statements.contains(statementOf(jump).place()) || branch == nullptr || !branch->fallsThrough) {
            continue;
        }
        for (const bool isTaken : {true, false}) {
            const Address next = nextBranchFrom(isTaken ? branch->target() : branch->next, instruction);
            const bool goesOn = next > jump && branches.contains(next) && inOneStatement(next, jump);
            const bool leadsToLine = distances[isTaken ? 0 : 1] < distances[isTaken ? 1 : 0];
            // Another iteration of a loop before the line decides nothing yet.
            const bool repeats = !leadsToLine && m_counts.at(instruction) != 0 &&
                                 isLoopTest(graph, *branch) &&
                                 !graph.loopAround(jump)->body.contains(instruction);
            if (!goesOn && !repeats) {
                addIfUsed(Way::ofCondition(jump, isTaken, leadsToLine));
            }
        }
    }
}

} // namespace stopline::seek
