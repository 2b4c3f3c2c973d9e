#include "replay/seeker/questions/origins/slice.h"

#include "gdbmi/debuginfo/function_labels.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/flow/bitwise.h"
#include "replay/seeker/questions/origins/math_call.h"
#include "replay/seeker/questions/origins/merged_updates.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cmath>
#include <sstream>

namespace stopline::seek {

namespace {

using flow::Operation;
using flow::Part;

bool isIndex(const Slice::Want& want) {
    return want.leaf.operand.role == Operand::Role::Index;
}

Slice::Want withPart(Slice::Want want, flow::Location from, flow::Location to) {
    want.part = want.part.piece(from - want.part.at, to - from);
    return want;
}

/// Takes the bytes of `written` out of the wants, and returns them.
std::vector<Slice::Want> takeOverlaps(std::vector<Slice::Want>& wants, const Part& written) {
    std::vector<Slice::Want> taken;
    if (std::ranges::none_of(wants,
                             [&written](const Slice::Want& one) { return one.part.overlaps(written); })) {
        return taken;
    }
    for (Slice::Want& want : std::exchange(wants, {})) {
        const flow::Location begin = std::max(want.part.at, written.at);
        const flow::Location end = std::min(want.part.end(), written.end());
        if (begin >= end) {
            wants.push_back(std::move(want));
            continue;
        }
        if (want.part.at < begin) {
            wants.push_back(withPart(want, want.part.at, begin));
        }
        if (end < want.part.end()) {
            wants.push_back(withPart(want, end, want.part.end()));
        }
        taken.push_back(withPart(std::move(want), begin, end));
    }
    return taken;
}

/// The wanted bytes as their reader has seen them.
std::string bytesSeen(const Slice::Want& want) {
    const Cell& cell = want.leaf.operand.cell;
    const std::uint64_t offset = want.part.at - cell.address;
    return offset < cell.bytes.size() ? cell.bytes.substr(offset, want.part.size) : std::string();
}

/// DWARF's number of a general or vector register.
unsigned holderOf(flow::Location at) {
    return flow::isVector(at)
               ? processor::kFirstVector + unsigned((at - flow::vectorRegister(0)) / flow::kRegisterBytes)
               : unsigned((at - flow::kRegisters) / flow::kRegisterBytes);
}

/// At `statement`, the name belongs to another variable than the one that a register holds at `code`.
bool meansOtherVariable(debuginfo::ProcessImage& image, Address statement, const std::string& name,
                        Address code, unsigned holder) try {
    using enum names::Meaning::Kind;
    const auto scope = expression::Scope::ofCondition(image, statement);
    const names::Meaning meaning = names::resolve(scope, name);
    if (meaning.kind != Local && meaning.kind != Host) {
        return meaning.inScope && (meaning.kind == Global || meaning.kind == Member);
    }
    return std::ranges::none_of(
        expression::rangesOf(meaning.entry, scope.point.bias), [&](const auto& range) {
            return range.begin.first <= code && code <= range.end.first && !range.computed &&
                   std::ranges::count(range.registers, holder) != 0;
        });
} catch (const expression::Unsupported&) {
    return false;
}

/// The instruction has made another number than the want's reader has seen. Rounding modes are not modelled.
bool disagrees(const flow::Flow& flow, const Slice::Want& want) {
    const std::string seen = bytesSeen(want);
    const std::string made = flow.operation == Operation::Copy && !flow.from.empty() ? flow.from.front().value
                                                                                     : flow::resultOf(flow);
    const double difference = std::abs(flow::realOf(made) - flow::realOf(seen));
    return want.leaf.operand.real && !isIndex(want) && want.pc != 0 && flow.to.at == want.part.at &&
           made.size() == seen.size() && difference > 1e-6 * std::abs(flow::realOf(made)) + 1e-37;
}

/// The step has given a variable in a register the value that the later statement at `statement` reads.
/// `updates` keeps the result of updatesBefore().
bool updatesOperand(debuginfo::ProcessImage& files, const Step& step, const Slice::Want& want,
                    Address statement, std::optional<std::set<int>>& updates) {
    const flow::Location at = want.leaf.operand.cell.address;
    if (at % flow::kRegisterBytes != 0 || !(flow::isGeneral(at) || flow::isVector(at))) {
        return false;
    }
    const auto own = files.lineAt(statement);
    const auto update = files.lineAt(step.frame.code);
    if (!own || !update || update->file != own->file || update->line >= own->line) {
        return false;
    }
    if (!updates) {
        updates = updatesBefore(own->file, own->line);
    }
    if (!updates->contains(update->line)) {
        return false;
    }
    const std::string name = files.variableInRegister(want.pc, holderOf(at));
    return !name.empty() &&
           isReadAfterUpdate(
               own->file,
               {.variable = name, .update = update->line, .read = own->line, .isCopied = !want.leaf.path});
}

std::string hexText(Address address) {
    std::ostringstream text;
    text << std::showbase << std::hex << address;
    return text.str();
}

} // namespace

Slice::Slice(ProgramImage& image, const process::ProcessMemory& memory, Stack frames, std::set<Input> ends,
             bool compares)
    : m_image(image), m_writable(memory.regions()), m_frames(std::move(frames)), m_ends(std::move(ends)),
      m_compares(compares) {}

std::vector<Slice::Open> Slice::follow(const InstructionTrace& trace, std::vector<Want> wants) {
    m_wants = std::move(wants);
    std::vector<Open> open;
    // A trace that starts in an MPI call sees its wrappers restore registers, but not save them.
    const StackFrame* caller =
        m_image.moduleAt(trace.stack.front().pc) == Module::Stopline ? programFrame(trace.stack) : nullptr;
    const auto returned = caller == nullptr ? trace.steps.begin()
                                            : std::ranges::find_if(trace.steps, [caller](const Step& one) {
                                                  return one.frame.cfa >= caller->cfa;
                                              });
    std::vector<Want> saved;
    for (auto step = trace.steps.rbegin(); step != trace.steps.rend() && !m_wants.empty(); ++step) {
        if (step.base() == returned && returned != trace.steps.end()) {
            for (const unsigned number : machine::kSavedRegisters) {
                std::ranges::move(takeOverlaps(m_wants, {flow::generalRegister(number), sizeof(Address)}),
                                  std::back_inserter(saved));
            }
        }
        step->kind >= Step::Kind::LongCall ? passCall(*step, open) : passInstruction(*step);
    }
    std::ranges::move(saved, std::back_inserter(m_wants));
    Open registers{{}, trace.begin};
    for (Want& want : std::exchange(m_wants, {})) {
        if (flow::isRegister(want.part.at) && !isIndex(want)) {
            registers.wants.push_back(std::move(want));
        } else if (want.isSpill && !isIndex(want)) {
            open.push_back({{std::move(want)}, trace.begin});
        } else {
            giveUp(want);
        }
    }
    open.push_back(std::move(registers));
    return open;
}

void Slice::giveUp(const Want& want) {
    Leaf leaf = want.leaf;
    const flow::Location at = leaf.operand.cell.address;
    if (flow::isRegister(at)) {
        if (at % flow::kRegisterBytes == 0 && (flow::isGeneral(at) || flow::isVector(at))) {
            const unsigned holder = holderOf(at);
            const std::string name = m_image.files().variableInRegister(want.pc, holder);
            const bool misleads =
                !name.empty() && !isIndex(want) && !m_frames.empty() &&
                meansOtherVariable(m_image.files(), m_frames.front().pc, name, want.pc, holder);
            const Function* owner = m_image.functionAt(want.pc);
            const bool isElsewhere = misleads && owner != nullptr && owner != m_frames.front().function;
            if (isElsewhere) {
                leaf.operand.name = name + " in " + debuginfo::functionLabel(owner->name());
            } else if (misleads) {
                leaf.operand.name = "";
            } else {
                leaf.operand.name = name;
            }
        }
    }
    const bool isIntermediate = flow::isRegister(at) || want.isSpill;
    leaf.operand.atLink = leaf.operand.atLink && !isIntermediate;
    if ((!isIndex(want) || !isIntermediate) && at != flow::conditionRegister().at) {
        m_leaves.push_back(std::move(leaf));
    }
}

void Slice::noteGap(const std::string& gap) {
    m_gap = m_gap.empty() ? gap : m_gap;
}

void Slice::noteStatement(const Step& step) {
    const Address code = step.frame.code;
    const Function* function = m_compares && m_noted.insert(code).second ? m_image.functionAt(code) : nullptr;
    const auto line =
        function != nullptr && function->isAuthors() ? m_image.files().lineAt(code) : std::nullopt;
    if (line && std::ranges::none_of(m_statements, [&line](const Spot& one) {
            return one.line == line->line && one.file == line->file;
        })) {
        m_statements.push_back({step.moment, 0, code, line->file, line->line, line->function});
    }
    // The line of an accessor in a header is passed over, but it can be the one that has changed.
    if (const Row* row = line ? &function->rowAt(code) : nullptr;
        row != nullptr && *row->file != line->file && !row->file->starts_with("/usr/")) {
        m_statements.push_back({step.moment, 0, code, *row->file, row->line});
    }
}

void Slice::noteArithmetic(const Step& step, const flow::Flow& flow) {
    const Function* function = m_image.functionAt(step.frame.code);
    const auto inLine = [&] {
        return function != nullptr ? " in line " + std::to_string(function->rowAt(step.frame.code).line) : "";
    };
    if (flow::exceptionOf(flow) != 0) {
        m_exception = flow::formulaOf(flow) + inLine();
    }
    if (const std::string formula = flow::overflowOf(flow);
        !formula.empty() && computesForAuthor(m_image, step.frame.code)) {
        m_overflow = formula + (function != nullptr ? inLine() : " in an integer power");
    }
    // Unoptimised code stores the outcome of a comparison in a register, and then tests that.
    if (std::vector<double> compared = flow::comparedBy(flow);
        !compared.empty() && (m_compared.empty() || isTestOfFlag(m_compared))) {
        m_compared = std::move(compared);
    }
}

void Slice::passCall(const Step& step, std::vector<Open>& open) {
    Open results{{}, step.returned, step.inside};
    for (const Part& result : flow::resultRegisters()) {
        std::ranges::remove_copy_if(takeOverlaps(m_wants, result), std::back_inserter(results.wants),
                                    isIndex);
    }
    if (step.kind == Step::Kind::LoggedCall) {
        // The hook that runs a Python frame returns the address of an object, which is no operand.
        if (step.name.ends_with("::evaluateFrame")) {
            results.wants.clear();
        }
        for (Want& want : results.wants) {
            want.leaf.operand.role = Operand::Role::Result;
            want.leaf.operand.name = "result of " + step.name;
            want.leaf.operand.atLink = false;
            m_leaves.push_back(std::move(want.leaf));
        }
    } else if (!results.wants.empty()) {
        open.push_back(std::move(results));
    }
    // The call may have written to any memory.
    for (Want& want : takeOverlaps(m_wants, {0, flow::kRegisters})) {
        if (want.isSpill && !isIndex(want)) {
            open.push_back({{std::move(want)}, step.returned});
        } else {
            giveUp(want);
        }
    }
}

void Slice::passInstruction(const Step& step) {
    if (step.kind == Step::Kind::Undecodable && !std::ranges::all_of(m_wants, isIndex)) {
        noteGap("the instruction at " + hexText(step.frame.code) + " cannot be decoded");
        std::ranges::for_each(std::exchange(m_wants, {}), [this](const Want& one) { giveUp(one); });
    }
    if (m_countingSteps.contains(step.frame.code)) {
        return;
    }
    // All flows of an instruction read before any of them writes.
    std::vector<std::vector<Want>> taken;
    taken.reserve(step.flows.size());
    for (const flow::Flow& one : step.flows) {
        taken.push_back(takeOverlaps(m_wants, one.to));
    }
    for (std::size_t i = taken.size(); i-- > 0;) {
        ++m_executions;
        for (const Want& want : taken[i]) {
            // An atomic update is a link of its own, whichever thread has made it.
            const bool isShared = step.turn && want.pc != 0 && !flow::isRegister(want.part.at);
            isShared ? giveUp(want) : passFlow(step, i, want);
        }
    }
}

void Slice::passFlow(const Step& step, std::size_t number, const Want& want) {
    const flow::Flow& whole = step.flows[number];
    const bool bytewise = whole.operation <= Operation::Bitwise;
    const flow::Flow one = bytewise || whole.byLanes ? flow::narrowed(whole, want.part) : whole;
    const auto instruction = [&step] {
        return "the instruction " + step.name + " at " + hexText(step.frame.code);
    };
    if (one.operation == Operation::Unknown && !isIndex(want)) {
        noteGap(instruction() + (one.from.empty()
                                     ? " is not followed"
                                     : " is not followed lane by lane, so all its inputs are listed"));
    }
    if (one.operation == Operation::Unknown && one.from.empty()) {
        return;
    }
    if (disagrees(one, want)) {
        noteGap(instruction() + " gives another value than the one that is followed");
        return;
    }
    if (!bytewise && !m_compares && m_ends.empty() && m_arguments && !isIndex(want) &&
        step.frame.cfa == m_argumentFrame &&
        updatesOperand(m_image.files(), step, want, m_statementCode, m_updates)) {
        giveUp(want);
        return;
    }
    m_selects = m_selects || (!isIndex(want) && !want.leaf.path && step.selects);
    noteStatement(step);
    if (m_compares && one.condition.size != 0 && !isIndex(want) &&
        m_conditions.insert(step.frame.code).second) {
        push({one.condition, {{Operand::Role::Value, {one.condition.at, {}}, step.moment}}, step.frame.code});
    }
    const bool chooses = one.operation == Operation::Minimum || one.operation == Operation::Maximum;
    const bool isSource =
        !m_source && (!bytewise || one.from.empty() || !flow::isRegister(one.from.front().at));
    if (isSource) {
        m_source = step.moment;
    }
    if (std::ranges::count(m_makers, step.frame.code) == 0 && !isIndex(want) &&
        one.operation != Operation::Compare &&
        (!bytewise || (!one.from.empty() && !flow::isRegister(one.from.front().at) &&
                       one.from.front().base != flow::generalRegister(processor::kSp)))) {
        m_makers.push_back(step.frame.code);
    }
    if (!m_arguments && (!bytewise || (want.pc == 0 && !flow::isRegister(one.to.at)))) {
        m_arguments.emplace(m_image.files(), step.frame.code);
        m_argumentFrame = step.frame.cfa;
        m_statementCode = step.frame.code;
    }
    if (!isIndex(want)) {
        noteArithmetic(step, one);
    }
    for (std::size_t i = one.from.size(); i-- > 0;) {
        const Input input{step.frame.code, number, i};
        if ((!m_compares && flow::isMaskedOut(one, i)) ||
            (chooses && !m_compares && i != flow::chosenSource(one)) ||
            (!bytewise && closesCycle(want, input))) {
            continue;
        }
        Want next{one.from[i], want.leaf, step.frame.code};
        if (one.operation == Operation::Copy && !flow::isRegister(one.to.at) &&
            next.part.value.size() < next.part.size) {
            next.part.value = bytesSeen(want); // the source of a long copy is not recorded
        }
        Operand& operand = next.leaf.operand;
        operand = {operand.role,
                   {next.part.at, next.part.value},
                   flow::isRegister(next.part.at) ? step.moment : step.turn.value_or(step.moment),
                   bytewise ? operand.real || flow::changesSign(one)
                            : one.real && !flow::isGeneral(next.part.at),
                   operand.copied && one.operation == Operation::Copy};
        if (!bytewise) {
            next.leaf.path = std::make_shared<Passage>(
                Passage{input, one, step.moment, step.next, m_executions, want.leaf.path});
        }
        m_ends.contains(input) && !isIndex(want) ? giveUp(next) : request(step, std::move(next));
    }
    // A load from a nameless slot of the stack only brings back a value that was made earlier.
    const auto isReload = [&](const Want& open) {
        return open.isSpill && open.pc == step.frame.code &&
               open.part.base == flow::generalRegister(processor::kSp);
    };
    if (isSource && one.operation == Operation::Copy && std::ranges::any_of(m_wants, isReload)) {
        m_source.reset();
    }
    if (!flow::isRegister(one.to.at) && !want.leaf.path && want.pc == 0) { // the indices of the target
        request(step,
                {{one.to.at, 0, one.to.base, one.to.index, {}, one.to.indexBytes}, {}, step.frame.code});
    }
}

bool Slice::closesCycle(const Want& want, const Input& input) {
    Cycle cycle;
    for (auto one = want.leaf.path; one; one = one->later) {
        cycle.passages.insert(cycle.passages.begin(), one);
        if (one->input.pc != input.pc || one->input.flow != input.flow) {
            continue;
        }
        const auto isSame = [&one](const Cycle& other) {
            return other.passages.front()->execution == one->execution;
        };
        if (!isIndex(want) && std::ranges::none_of(m_cycles, isSame)) {
            m_cycles.push_back(std::move(cycle));
            // A counter is shown as its user has read it.
            const auto reader = !one->flow.real && one->later ? one->later : one;
            const Part& carried = reader->flow.from[reader->input.source];
            Operand operand{
                Operand::Role::Value, {carried.at, carried.value}, reader->before, reader->flow.real};
            if (reader == one) {
                operand.remark = "from the previous iteration";
                operand.remarkKind = Operand::RemarkKind::PreviousIteration;
            }
            giveUp({carried, {operand, reader}, reader->input.pc, true});
            const Part& counter = one->flow.to;
            if (m_compares && m_cycles.back().passages.size() == 1 && flow::isGeneral(counter.at) &&
                one->flow.from[one->input.source].at == counter.at) {
                m_countingSteps.insert(input.pc);
                push({counter, {{Operand::Role::Value, {counter.at, carried.value}, one->before}}, input.pc});
            }
        }
        return true;
    }
    return false;
}

bool Slice::isArgument(const Step& step, const Want& want) const {
    const flow::Location at = want.part.at;
    const Function* function = m_image.functionAt(step.frame.code);
    return m_arguments && step.frame.cfa == m_argumentFrame && !isIndex(want) &&
           at % flow::kRegisterBytes == 0 && (flow::isGeneral(at) || flow::isVector(at)) &&
           function != nullptr && function->isAuthors() && m_arguments->occupy(holderOf(at), step.frame.code);
}

void Slice::request(const Step& step, Want want) {
    const Part part = want.part;
    if (flow::isRegister(part.at)) {
        if (part.at != flow::generalRegister(processor::kSp)) {
            isArgument(step, want) ? giveUp(want) : push(std::move(want));
        }
        return;
    }
    const bool onFrame = part.base == flow::generalRegister(processor::kSp) ||
                         (part.base == flow::generalRegister(processor::kFramePointer) &&
                          part.at - step.frame.sp + 128 < step.frame.cfa - step.frame.sp + 256);
    for (const flow::Location at : {onFrame ? 0 : part.base, part.index}) {
        if (at != 0) {
            push({{at, at == part.index ? part.indexBytes : sizeof(Address)},
                  {{Operand::Role::Index, {at, {}}, step.moment}},
                  step.frame.code});
        }
    }
    want.isSpill = onFrame && part.index == 0 && !step.turn;
    if (want.leaf.operand.cell.bytes.size() < part.size) {
        if (!isIndex(want)) {
            noteGap("the value that was read at " + hexText(part.at) + " is unknown");
        }
    } else if (part.size != 0) {
        remarkOnUpdate(step, want);
        requestMemory(step, std::move(want));
    }
}

void Slice::remarkOnUpdate(const Step& step, Want& want) {
    if (m_compares || isIndex(want) || !want.leaf.path || step.frame.cfa != m_argumentFrame) {
        return;
    }
    const auto own = m_image.files().lineAt(m_statementCode);
    const auto load = m_image.files().lineAt(step.frame.code);
    if (!own || !load || load->file != own->file || load->line >= own->line) {
        return;
    }
    if (!m_updates) {
        m_updates = updatesBefore(own->file, own->line);
    }
    if (m_updates->contains(load->line)) {
        want.leaf.operand.remark = "before line " + std::to_string(load->line);
        want.leaf.operand.remarkKind = Operand::RemarkKind::BeforeLine;
    }
}

void Slice::requestMemory(const Step& step, Want want) {
    const Address address = want.part.at;
    const Function* reader = m_image.functionAt(step.frame.code);
    if (requestLocal(step, want)) {
        return;
    }
    if (!m_image.files().isInSegment(address)) {
        // Memory that a library both writes and reads here is its own business.
        reader == nullptr && !isIndex(want) ? push(std::move(want)) : giveUp(want);
        return;
    }
    const bool constant =
        std::ranges::none_of(m_writable, [address](const process::ProcessMemory::Region& region) {
            return region.begin <= address && address < region.end;
        });
    if (reader == nullptr && m_image.files().fileAt(address) == m_image.files().fileAt(step.frame.code) &&
        (constant || isIndex(want))) {
        return;
    }
    if (constant && !isIndex(want)) {
        want.leaf.operand.role = Operand::Role::Constant;
    }
    giveUp(want);
}

bool Slice::requestLocal(const Step& step, Want& want) {
    const Address address = want.part.at;
    const Activation* frame = &step.frame;
    while (frame != nullptr && address >= frame->cfa) {
        frame = frame->caller.get();
    }
    if (address < step.frame.sp - processor::kRedZone || frame == nullptr || frame->cfa == UINT64_MAX) {
        return false;
    }
    const Function* function = m_image.functionAt(frame->code);
    const auto variable =
        function != nullptr && function->isAuthors()
            ? m_image.files().localAt({.address = address,
                                       .code = frame->code,
                                       .frameAddress = frame->cfa,
                                       .stackPointer = frame->sp,
                                       .framePointer = frame->cfa - processor::kFrameRecord})
            : std::nullopt;
    if (!variable && step.turn) { // other threads have written it while this one waited
        return false;
    }
    const bool hasReturned = std::ranges::none_of(
        m_frames, [&](const StackFrame& one) { return one.cfa == frame->cfa && one.function == function; });
    Operand& operand = want.leaf.operand;
    operand.atLink = !hasReturned;
    if (!variable || variable->name.starts_with("__") ||
        (hasReturned && (variable->parameter || isIndex(want)))) {
        want.isSpill = want.isSpill || hasReturned;
        push(std::move(want));
        return true;
    }
    const bool isWhole = variable->bytes <= want.part.size;
    if (!isIndex(want) || (isWhole && variable->values != trace::ValueClass::Raw)) {
        operand.name = (isWhole ? "" : "part of ") + variable->name +
                       (hasReturned ? " in " + debuginfo::functionLabel(function->name()) : "");
    }
    operand.real =
        variable->values != trace::ValueClass::Raw
            ? variable->values == trace::ValueClass::Real || variable->values == trace::ValueClass::Complex
            : operand.real;
    want.isSpill = false;
    giveUp(want);
    return true;
}

void Slice::push(Want want) {
    const auto same = std::ranges::find_if(m_wants, [&want](const Want& one) {
        return one.part.at == want.part.at && one.part.size == want.part.size &&
               isIndex(one) == isIndex(want);
    });
    if (same == m_wants.end()) {
        m_wants.push_back(std::move(want));
    }
}

} // namespace stopline::seek
