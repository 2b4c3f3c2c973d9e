#include "replay/seeker/questions/origins/instruction_inputs.h"

#include "gdbmi/source/source_file.h"
#include "replay/protocol/path_protocol.h"
#include "replay/seeker/mechanisms/search/replayed_call.h"
#include "replay/seeker/questions/origins/crash_cause.h"
#include "replay/seeker/questions/origins/operand_search.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// Of a traced MPI function in C. For other functions it is too large, and the last ones are left over from
/// other code.
unsigned argumentCount(std::string_view function) {
    constexpr unsigned kMostArguments = 12;
    constexpr std::pair<std::string_view, std::string_view> kParameters[] = {
#define STOPLINE_FUNCTION(name, class_, ...) {"MPI_" #name, #__VA_ARGS__},
#include "tracelib/format/functions.def"
#undef STOPLINE_FUNCTION
    };
    for (const auto& [name, parameters] : kParameters) {
        if (name == function && !parameters.empty()) {
            return unsigned(std::ranges::count(parameters, ',')) + 1;
        }
    }
    return kMostArguments;
}

/// The arguments that can be counts, ranks or indices.
std::vector<Operand> integerArguments(Probe& probe, const Mark& moment, unsigned count, bool byReference) {
    const ThreadMachine machine = probe.tracee().machine();
    std::vector<Operand> operands;
    for (unsigned i = 0; i < count; ++i) {
        flow::Location at = flow::argumentBeforeCall(i, machine);
        const std::uint64_t word = machine.number(at);
        const bool isPointer = !probe.memory().read(word, 1).empty();
        if (isPointer == byReference) {
            at = byReference ? word : at;
            operands.push_back({Operand::Role::Value,
                                {at, machine.read(at, sizeof(int))},
                                moment,
                                false,
                                false,
                                false,
                                "argument " + std::to_string(i + 1)});
            operands.back().argument = int(i + 1);
        }
    }
    return operands;
}

/// In Open MPI, a null handle is the address of an object such as ompi_mpi_comm_null.
std::vector<Operand> nullHandles(ProgramImage& image, Probe& probe, const Mark& moment, unsigned count) {
    const ThreadMachine machine = probe.tracee().machine();
    std::vector<Operand> operands;
    for (unsigned i = 0; i < count; ++i) {
        const flow::Location at = flow::argumentBeforeCall(i, machine);
        if (const std::string symbol = image.files().symbolAt(machine.number(at));
            symbol.starts_with("ompi_") && symbol.ends_with("_null")) {
            operands.push_back({.cell = {at, machine.read(at, sizeof(Address))},
                                .moment = moment,
                                .atLink = false,
                                .name = "argument " + std::to_string(i + 1) + ", " + symbol,
                                .argument = int(i + 1),
                                .isNullHandle = true});
        }
    }
    return operands;
}

/// An integer division crashes because of its operands, wherever they lie.
Computation inputsOfDivision(OperandSearch& operands, const Mark& moment, const flow::Flow& division) {
    Computation all;
    for (const flow::Part& input : division.from) {
        const Cell cell{input.at, input.value};
        if (!flow::isRegister(input.at)) {
            all.operands.push_back({Operand::Role::Value, cell, moment});
            continue;
        }
        const Computation own = operands.ofRegister(moment, cell, false).computation;
        std::ranges::copy(own.operands, std::back_inserter(all.operands));
        std::ranges::copy(own.statements, std::back_inserter(all.statements));
        all.gap = all.gap.empty() ? own.gap : all.gap;
    }
    return all;
}

/// The memory from which an indirect call has its target, or else the register.
Operand calledAddress(OperandSearch& operands, Probe& probe, const Mark& moment,
                      const flow::Instruction& call) {
    const ThreadMachine machine = probe.tracee().machine();
    const flow::Argument& argument = call.arguments.at(0);
    const flow::Location at =
        argument.kind == flow::Argument::Kind::Memory ? addressOf(argument, machine) : argument.base;
    Operand target{Operand::Role::Value, {at, machine.read(at, sizeof(Address))}, moment, false, false, false,
                   "the called address"};
    for (const Operand& one : flow::isRegister(at)
                                  ? operands.ofRegister(moment, target.cell, false).computation.operands
                                  : std::vector<Operand>()) {
        if (one.copied && one.cell.bytes == target.cell.bytes) {
            std::tie(target.cell, target.moment) = std::tie(one.cell, one.moment);
        }
    }
    return target;
}

} // namespace

Mark callInstructionOf(const HistorySearch& search, const CallLog& log, std::uint64_t event) {
    const ReplayedCall call = ReplayedCall::atEvent(search.replays(), log, event);
    const Stack stack = search.image().unwind(call.probe().tracee());
    const StackFrame* frame = authorFrame(stack);
    const Address address = frame != nullptr ? CodeMap().callBefore(call.probe().memory(), frame->pc) : 0;
    const auto found =
        address != 0 ? search.last(call.entry(), search.inFrame(*frame, {address})) : std::nullopt;
    if (!found) {
        throw SearchError(
            "makes that call from code without source lines; compile that program or library with -g");
    }
    return found->moment();
}

void explainInstruction(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& query,
                        Provenance& answer) {
    const CallLog log(inquiry, search.replays());
    const std::uint64_t event = query.sent.event;
    const Mark moment = event != 0 ? callInstructionOf(search, log, event) : query.mark;
    const auto probe = search.replays().reach(moment);
    OperandSearch operands(inquiry, search, 0, true);
    const flow::Instruction* instruction = operands.code().at(probe->memory(), probe->registers().pc());
    if (instruction == nullptr) {
        throw SearchError("has an instruction there that cannot be decoded");
    }
    const Spot spot = authorsSpot(search.image(), search.describe({{}, Position::on(moment)}, *probe));
    Link link{Link::Kind::Accessed, spot, query.outcome};
    const std::vector<flow::Flow> flows = flow::flowsOf(*instruction, probe->tracee().machine());
    if (instruction->branch == flow::Instruction::Branch::Call) {
        link.kind = Link::Kind::Called;
        link.by =
            event != 0 ? ReplayedCall::atEvent(search.replays(), log, event).facts().name : "a function";
        if (event == 0 && instruction->target() == 0) {
            const Operand target = calledAddress(operands, *probe, moment, *instruction);
            Address address = 0;
            target.cell.bytes.copy(reinterpret_cast<char*>(&address), sizeof address);
            if (search.image().files().fileAt(address).empty()) {
                link.by = "a bad address";
                link.use = Link::Use::BadCall;
            }
            answer.computation.operands = {target};
        }
        std::ranges::copy(
            integerArguments(*probe, moment, argumentCount(link.by), source::isFortranFile(spot.file)),
            std::back_inserter(answer.computation.operands));
        if (event != 0 && !query.compares) {
            std::ranges::copy(nullHandles(search.image(), *probe, moment, argumentCount(link.by)),
                              std::back_inserter(answer.computation.operands));
        }
    } else if (instruction->branch == flow::Instruction::Branch::Jump) {
        link.kind = Link::Kind::Decided;
        answer.computation = operands.ofBranch(moment).computation;
    } else if ((instruction->name == "div" || instruction->name == "idiv") && !flows.empty()) {
        link.kind = Link::Kind::Computed;
        link.by = "a division";
        answer.computation = inputsOfDivision(operands, moment, flows.front());
    } else {
        answer.computation = operands.ofAddress(moment, *instruction).computation;
        const bool stores =
            std::ranges::any_of(flows, [](const flow::Flow& one) { return !flow::isRegister(one.to.at); });
        link.by = stores ? "a store" : "a load";
        link.use = stores ? Link::Use::Store : Link::Use::Other;
    }
    std::vector<Spot>& statements = answer.computation.statements;
    statements.insert(statements.begin(), spot);
    if (event != 0) { // the rank goes to the call, as for a message
        link.spot.event = event;
        link.spot.pc = 0;
    }
    answer.links.push_back(std::move(link));
}

} // namespace stopline::seek
