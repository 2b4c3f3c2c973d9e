#include "replay/seeker/mechanisms/expression/line_copies.h"

#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/names/entries.h"

#include <algorithm>
#include <dwarf.h>
#include <iterator>

namespace stopline::expression {

namespace {

bool isFork(const flow::Instruction& one) {
    return one.branch == flow::Instruction::Branch::Jump && (one.fallsThrough || one.target() == 0);
}

/// Otherwise that register can point to data.
bool setsFramePointer(const StatementOrder& order) {
    return std::ranges::any_of(order.steps(), [](const auto& one) {
        const auto& arguments = one.second.instruction.arguments;
        return arguments.size() == 2 && arguments[0].kind == flow::Argument::Kind::Register &&
               arguments[0].base == flow::generalRegister(processor::kFramePointer) &&
               arguments[1].base == flow::generalRegister(processor::kSp) &&
               arguments[1].kind == flow::Argument::Kind::Register;
    });
}

/// The bytes that it stores, apart from those in slots of the frame.
std::uint64_t bytesStoredBy(const flow::Instruction& instruction, bool hasFramePointer) {
    const bool isData = std::ranges::any_of(instruction.arguments, [=](const flow::Argument& one) {
        const bool isSlot = one.base == flow::generalRegister(processor::kSp) ||
                            (hasFramePointer && one.base == flow::generalRegister(processor::kFramePointer) &&
                             std::int64_t(one.constant) < 0);
        return one.kind == flow::Argument::Kind::Memory && one.writes && (one.index != 0 || !isSlot);
    });
    if (!isData) {
        return 0;
    }
    if (instruction.lanes) {
        return instruction.lanes->count * instruction.lanes->bytes;
    }
    return instruction.arguments.front().size;
}

bool isArithmetic(const flow::Flow& one) {
    return one.operation > flow::Operation::Bitwise && one.operation != flow::Operation::Unknown &&
           (one.real || flow::isVector(one.to.at));
}

std::vector<flow::Flow> unmaskedFlows(flow::Instruction instruction) {
    instruction.mask = 0;
    return flow::flowsOf(instruction);
}

bool accessesLanes(const flow::Instruction& instruction) {
    return instruction.lanes && instruction.lanes->count > 1;
}

} // namespace

bool marksStatements(Dwarf_Die unit) {
    return names::textOf(unit, DW_AT_producer).starts_with("GNU C");
}

LineCopies::LineCopies(const StatementOrder& order, const Scope& scope)
    : m_order(order), m_graph(order.graph()), m_text(order, scope), m_fortran(scope.fortran),
      m_hasMarks(marksStatements(scope.unit)), m_hasFramePointer(setsFramePointer(order)) {
    findWork(scope);
    const bool loopsItself = m_text.beginsLoop || hasOwnLoop();
    if ((!m_vectorised.empty() || isVectorisedUnderOtherLine() || isChoiceVectorised()) &&
        (m_text.beginsLoop || !loopsItself)) {
        note("is vectorised, so one stop stands for several iterations");
    }
    if (!loopsItself) {
        dropInvariants();
        findCopies();
    }
}

void LineCopies::note(const char* doubt) {
    if (m_doubt.empty() && (m_text.repeats || !m_text.isReadable)) {
        m_doubt = doubt;
    }
}

void LineCopies::findWork(const Scope& scope) {
    using enum Work::Kind;
    Dwarf_Die unit = scope.unit;
    for (const auto& [address, step] : m_order.steps()) {
        if (!m_order.isOfLine(address) || !m_graph.isReachable(address) || step.instruction.name == "nop" ||
            (!step.instruction.fallsThrough && step.instruction.target() != 0 &&
             m_graph.isReachable(step.instruction.target()))) {
            continue;
        }
        const std::vector<flow::Flow> flows = unmaskedFlows(step.instruction);
        const auto lanes = std::ranges::count_if(flows, isArithmetic);
        const std::uint64_t stored = bytesStoredBy(step.instruction, m_hasFramePointer);
        const bool tests = isFork(step.instruction) ||
                           std::ranges::count(flows, flow::Operation::Compare, &flow::Flow::operation) != 0;
        Work work{step.row.line != scope.line || step.row.file != m_order.file(), Other, step.row.line};
        if (step.calls) {
            work.kind = Call;
        } else if (stored != 0) {
            work.kind = Store;
        } else if (tests) {
            work.kind = Test;
        } else if (lanes != 0) {
            work.kind = Arithmetic;
        }
        if (work.kind == Call) {
            work.detail = step.instruction.target();
        } else if (work.kind == Arithmetic) {
            work.detail = std::uint64_t(std::ranges::find_if(flows, isArithmetic)->operation);
        } else {
            work.detail = std::uint64_t(isFork(step.instruction));
        }
        dwarf_linecol(dwarf_getsrc_die(&unit, address - scope.point.bias), &work.column);
        m_work.emplace(address, work);
        if (accessesLanes(step.instruction) || lanes > (m_text.assignsComplex ? 2 : 1) ||
            (m_text.assignsNumber && stored >= 2 * sizeof(double))) {
            m_vectorised.insert(m_graph.loopAround(address));
        }
    }
    // Loads and addresses move far from their statement.
    const auto isOther = [](const auto& one) { return one.second.kind == Other; };
    if (!std::ranges::all_of(m_work, isOther)) {
        std::erase_if(m_work, isOther);
    }
}

bool LineCopies::isVectorisedUnderOtherLine() const {
    return !m_text.loops.empty() && std::ranges::any_of(m_order.steps(), [this](const auto& one) {
        const int line = m_order.lineInFunction(one.first);
        const bool isMasked = one.second.instruction.lanes && m_text.choice &&
                              m_text.choice->firstLine <= line && line <= m_text.choice->lastLine;
        return (line == m_text.loops.front().firstLine || isMasked) &&
               bytesStoredBy(one.second.instruction, m_hasFramePointer) >= 2 * sizeof(double);
    });
}

bool LineCopies::isChoiceVectorised() const {
    if (!m_text.choice || !m_text.repeats) {
        return false;
    }
    const Construct& choice = *m_text.choice;
    Addresses tests;
    Addresses vectorWork;
    for (const auto& [address, step] : m_order.steps()) {
        const int line = m_order.lineInFunction(address);
        if (line < choice.firstLine || line > choice.lastLine || !m_graph.isReachable(address)) {
            continue;
        }
        const bool isHead = line <= choice.endOfHead;
        if (isHead && isFork(step.instruction)) {
            tests.push_back(address);
        } else if (accessesLanes(step.instruction) ||
                   (!isHead && std::ranges::count_if(unmaskedFlows(step.instruction), isArithmetic) > 1)) {
            vectorWork.push_back(address);
        }
    }
    return std::ranges::any_of(vectorWork, [&](std::uint64_t work) {
        return std::ranges::none_of(
            tests, [&](std::uint64_t test) { return m_graph.commonDominator(test, work) == test; });
    });
}

bool LineCopies::hasOwnLoop() const {
    return std::ranges::any_of(m_graph.loops(), [this](const FlowGraph::Loop& loop) {
        return !loop.exits.empty() && std::ranges::all_of(loop.exits, [this](std::uint64_t exit) {
            // The test of a vectorised loop can have the line of its body.
            return m_work.contains(exit) && (m_work.at(exit).isInlined || !m_text.assignsNumber);
        });
    });
}

void LineCopies::dropInvariants() {
    std::map<Work, int> depths;
    int deepest = 0;
    for (const auto& [address, work] : m_work) {
        depths[work] = std::max(depths[work], m_graph.depthOf(address));
        deepest = std::max(deepest, depths[work]);
    }
    std::erase_if(m_work, [&](const auto& one) {
        const bool isLoopTest = one.second.kind == Work::Kind::Test && m_text.assignsNumber && !m_text.tests;
        return isLoopTest || (depths.at(one.second) < deepest && one.second.kind != Work::Kind::Call);
    });
}

LineCopies::Addresses LineCopies::runFrom(std::uint64_t start) const {
    const auto goesOn = [this](std::uint64_t from, std::uint64_t to) {
        const StatementOrder::Step& step = m_order.steps().at(from);
        const FlowGraph::Loop* loop = m_graph.loopAround(to);
        if (loop != nullptr && loop->header == to) {
            return !m_text.repeats && m_text.isReadable && !loop->body.contains(from);
        }
        if (!m_text.repeats) {
            return true;
        }
        if (m_graph.depthOf(to) == m_graph.depthOf(from)) {
            return !isFork(step.instruction) || m_order.isOwn(from);
        }
        // Jump threading makes an inner loop, which a test within the statement can leave.
        return m_text.tests && isFork(step.instruction) && m_order.isOwn(from) && m_order.isOfLine(to) &&
               !m_order.steps().at(to).row.begins;
    };
    Addresses run;
    std::ranges::copy_if(m_graph.reachedFrom(start, goesOn), std::back_inserter(run),
                         [this](std::uint64_t one) { return m_work.contains(one); });
    return run;
}

bool LineCopies::continuesBlock(std::uint64_t address) const {
    const auto step = m_order.steps().find(address);
    return step != m_order.steps().begin() && !m_graph.isJoin(address) &&
           m_graph.dominatorOf(address) == std::prev(step)->first &&
           !isFork(std::prev(step)->second.instruction);
}

std::uint64_t LineCopies::blockOf(std::uint64_t address) const {
    auto step = m_order.steps().find(address);
    while (continuesBlock(step->first)) {
        --step;
    }
    return step->first;
}

LineCopies::Addresses LineCopies::anchorsIn(std::uint64_t start, const Addresses& run) {
    using enum Work::Kind;
    std::map<Work, Addresses> instances;
    for (const std::uint64_t one : run) {
        instances[m_work.at(one)].push_back(one);
    }
    const bool computes = std::ranges::any_of(
        instances, [](const auto& one) { return one.first.kind == Arithmetic && !one.first.isInlined; });
    const bool storesOnce =
        m_text.assignsNumber || (m_text.assignsOnce && computes && !m_text.assignsComplex);
    const auto isResult = [&](const Work& work) {
        return work.kind == Store && !work.isInlined && storesOnce && !m_text.tests;
    };
    // Only the first block is sure to run in each execution.
    std::erase_if(instances, [&, block = blockOf(start)](const auto& one) {
        return !isResult(one.first) && std::ranges::none_of(one.second, [&](std::uint64_t address) {
            return blockOf(address) == block;
        });
    });
    const auto& [key, anchors] = *std::ranges::min_element(
        instances, {}, [&](const auto& one) { return std::pair(!isResult(one.first), one.second.size()); });
    const bool follows = std::ranges::any_of(anchors, [this, &all = anchors](std::uint64_t one) {
        return std::ranges::count_if(runFrom(one), [&all](std::uint64_t other) {
                   return std::ranges::binary_search(all, other);
               }) > 1;
    });
    if (!follows || key.kind == Other) {
        return {start};
    }
    // All operations of a Fortran statement have one column.
    const bool isSingle =
        key.kind == Call || isResult(key) || (key.kind != Store && !m_fortran && key.column != 0);
    // So have those that -ffast-math has regrouped.
    const bool mayBeRegrouped = key.kind == Arithmetic && instances.size() == 1;
    const bool splits =
        m_text.repeats && m_text.isPlain && !key.isInlined && isSingle && !(mayBeRegrouped && m_text.choice);
    if (!splits || mayBeRegrouped) {
        note("may be unrolled, and its copies cannot be told apart");
    }
    return splits ? anchors : Addresses{start};
}

bool LineCopies::isOfStatement(std::uint64_t address) const {
    const int line = m_order.lineInFunction(address);
    return line != 0 && std::ranges::none_of(m_text.loops, [line](const Construct& loop) {
               return loop.firstLine <= line && line <= loop.endOfHead;
           });
}

LineCopies::Copy LineCopies::copyAt(std::uint64_t anchor, const Addresses& anchors) const {
    const std::uint64_t block = blockOf(anchor);
    Copy copy{anchor, anchor, anchor};
    // Clang also marks where a line resumes after the loop's increment or after code without a line. The
    // counter can have its next value there.
    const bool marksResumptions = !m_hasMarks && !m_fortran && m_text.repeats;
    bool isInterrupted = false; // by another statement, between the address and the stop
    for (auto step = m_order.steps().find(anchor); step->first != block;) {
        const std::uint64_t address = (--step)->first;
        const bool isOwn = m_order.isOfLine(address);
        if (std::ranges::binary_search(anchors, address) || (step->second.calls && !isOwn)) {
            break;
        }
        copy.from = address;
        if (!isOwn) {
            isInterrupted = isInterrupted || isOfStatement(address);
        } else if (step->second.row.begins || !m_order.steps().at(copy.stop).row.begins ||
                   (marksResumptions && !isInterrupted)) {
            copy.stop = address;
            isInterrupted = false;
        }
    }
    // GCC can schedule the work before the statement's mark. Only at the mark are the earlier stores done.
    const auto next = std::ranges::upper_bound(anchors, anchor);
    if (m_hasMarks && *std::ranges::lower_bound(anchors, block) == anchor &&
        (next == anchors.end() || blockOf(*next) != block)) {
        for (auto step = m_order.steps().upper_bound(anchor);
             step != m_order.steps().end() && continuesBlock(step->first); ++step) {
            copy.to = step->first;
        }
    }
    return copy;
}

bool LineCopies::followsItsCondition(std::uint64_t stop) const {
    const auto branches = m_graph.branchesDeciding({stop});
    return std::ranges::any_of(branches, [this](const auto& one) {
        const int line = m_order.lineInFunction(one.first);
        return std::ranges::min(one.second) == 0 && m_text.choice->firstLine <= line &&
               line <= m_text.choice->lastLine;
    });
}

bool LineCopies::followsOtherBranch(std::uint64_t address) const {
    return m_text.choice && std::any_of(m_order.steps().find(blockOf(address)), m_order.steps().find(address),
                                        [this](const auto& one) {
                                            const int line = m_order.lineInFunction(one.first);
                                            return m_text.choice->endOfHead < line &&
                                                   line <= m_text.choice->lastLine &&
                                                   m_text.choice->branchOf(line) != m_text.branch;
                                        });
}

bool LineCopies::hasBothBranches(const Addresses& anchors) const {
    if (!m_text.choice || m_text.choice->partings.empty() || !m_text.repeats) {
        return false;
    }
    std::map<std::uint64_t, std::set<bool>> ways;
    for (const std::uint64_t anchor : anchors) {
        for (const auto& [jump, decisions] : m_graph.branchesDeciding({anchor})) {
            if (std::ranges::min(decisions) == 0 &&
                m_order.lineInFunction(jump) == m_text.choice->firstLine) {
                ways[jump].insert(decisions[0] == 0);
            }
        }
    }
    return std::ranges::any_of(ways, [](const auto& one) { return one.second.size() > 1; });
}

void LineCopies::findCopies() {
    constexpr std::size_t kMostWork = 2000;
    if (m_work.size() > kMostWork) {
        note("has too many copies");
        return;
    }
    std::map<std::uint64_t, Addresses> runs;
    std::set<std::uint64_t> continuing;
    for (const auto& [address, work] : m_work) {
        if (!continuing.contains(address)) {
            std::ranges::remove_copy(runs[address] = runFrom(address),
                                     std::inserter(continuing, continuing.end()), address);
        }
    }
    std::set<std::uint64_t> all;
    std::set<bool> computing;
    bool isShared = false;
    for (const auto& [start, run] : runs) {
        const bool computes = std::ranges::any_of(
            run, [this](std::uint64_t one) { return m_work.at(one).kind != Work::Kind::Store; });
        if (!continuing.contains(start) && (computes || !followsOtherBranch(start))) {
            std::ranges::copy(anchorsIn(start, run), std::inserter(all, all.end()));
            computing.insert(computes);
            isShared = isShared || followsOtherBranch(start);
        }
    }
    const Addresses anchors(all.begin(), all.end());
    for (const std::uint64_t anchor : anchors) {
        m_copies.push_back(copyAt(anchor, anchors));
        if (m_text.choice && m_text.repeats && !followsItsCondition(anchor)) {
            note("runs without a branch for its condition");
        }
    }
    // A formula or a call of memset can replace a loop. The loops around an OpenMP region are missing anyway.
    const bool hasLostLoop = anchors.size() == 1 && !m_text.choice && m_text.assignsOnce &&
                             m_graph.depthOf(anchors[0]) < std::ssize(m_text.loops) &&
                             (m_graph.depthOf(anchors[0]) == 0 || m_work.size() == 1);
    if (computing.size() != 1 || hasLostLoop || isShared ||
        (anchors.size() > 1 && hasBothBranches(anchors))) {
        note("shares its code with other lines or iterations");
    }
}

} // namespace stopline::expression
