#include "replay/seeker/questions/registers/register_search.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/origins/crash_cause.h"
#include "replay/seeker/questions/origins/origin_search.h"
#include "replay/seeker/questions/origins/unset_register.h"
#include "replay/seeker/questions/registers/last_value_search.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

/// Follows a value that is not in a variable's own memory.
class HeldValueSearch {
  public:
    HeldValueSearch(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& query,
                    Provenance& answer)
        : m_search(search), m_answer(answer), m_origin(inquiry, search, answer, query.term),
          m_operands(inquiry, search, 0) {}

    /// With `throughCopies` it passes all assignments that have only copied the value.
    void run(const HeldValue& value, bool throughCopies) {
        constexpr std::size_t kMostLinks = 100;
        if (value.cells.empty()) {
            addLink(value, "a constant that the compiler has propagated to");
            addDecisions(value.moment);
            return;
        }
        if (value.derived) {
            addLink(value, "not stored; derived from these operands at");
            std::ranges::transform(value.cells, std::back_inserter(m_answer.computation.operands),
                                   [&](const Cell& cell) { return operandOf(cell, value.moment); });
            return;
        }
        if (auto unset = throughCopies
                             ? findUnsetRegister(m_search, value.moment, value.cells.front().address)
                             : std::nullopt) {
            m_answer.links.push_back(*std::move(unset));
            return;
        }
        m_origin.followOperand(value.moment, throughCopies ? beforeWidening(value) : value.cells.front());
        for (auto next = onlyCopied(); next && m_answer.links.size() < kMostLinks; next = onlyCopied()) {
            Link& last = m_answer.links.back();
            if (last.kind == Link::Kind::Computed) {
                last.by = next->name.empty() ? "loaded from memory" : "loaded from " + next->name;
            } else if (!throughCopies) {
                return;
            }
            m_answer.computation = {};
            m_origin.followOperand(next->moment, next->cell);
        }
        if (isConstant()) {
            explainConstant(m_answer.links.size() == 1 ? value.moment : *m_origin.source());
        }
    }

  private:
    [[nodiscard]] static bool isInput(const Operand& operand) { return operand.role != Operand::Role::Index; }

    [[nodiscard]] bool listsOperands() const {
        const Link::Kind kind = m_answer.links.empty() ? Link::Kind::Unknown : m_answer.links.back().kind;
        return (kind == Link::Kind::Assigned || kind == Link::Kind::Passed || kind == Link::Kind::Computed) &&
               m_answer.computation.gap.empty();
    }

    /// The memory of which the last link is a copy.
    [[nodiscard]] std::optional<Operand> onlyCopied() const {
        const std::vector<Operand>& operands = m_answer.computation.operands;
        const auto only = std::ranges::find_if(operands, isInput);
        return listsOperands() && std::ranges::count_if(operands, isInput) == 1 && only->copied &&
                       only->role == Operand::Role::Value && !flow::isRegister(only->cell.address) &&
                       only->cell.bytes == m_answer.links.back().value
                   ? std::optional(*only)
                   : std::nullopt;
    }

    [[nodiscard]] bool isConstant() const {
        return listsOperands() && m_origin.source() &&
               std::ranges::none_of(m_answer.computation.operands, isInput);
    }

    void addLink(const HeldValue& value, const std::string& what) {
        m_answer.links.push_back({Link::Kind::Computed,
                                  authorsSpot(m_search.image(), m_search.at(value.moment)), value.bytes,
                                  what});
    }

    [[nodiscard]] Operand operandOf(const Cell& cell, const Mark& moment) const {
        Operand operand{Operand::Role::Value, cell, moment, flow::isVector(cell.address)};
        if (flow::isRegister(cell.address)) {
            const bool vector = flow::isVector(cell.address);
            const auto number =
                unsigned((cell.address - (vector ? flow::vectorRegister(0) : flow::kRegisters)) /
                         flow::kRegisterBytes);
            operand.atLink = false;
            operand.name = m_search.image().files().variableInRegister(
                m_search.at(moment).stack.front().pc, number + (vector ? processor::kFirstVector : 0));
        }
        return operand;
    }

    [[nodiscard]] std::vector<flow::Flow> flowsAt(const Mark& moment) {
        const auto probe = m_search.replays().reach(moment);
        const flow::Instruction* instruction = m_operands.code().at(probe->memory(), probe->registers().pc());
        return instruction != nullptr ? flow::flowsOf(*instruction, probe->tracee().machine())
                                      : std::vector<flow::Flow>();
    }

    /// An address needs a whole register, but the index of the source is mostly an `int`.
    [[nodiscard]] Cell beforeWidening(const HeldValue& value) {
        Cell cell = value.cells.front();
        std::int64_t number = 0;
        cell.bytes.copy(reinterpret_cast<char*>(&number), sizeof number);
        const auto source =
            flow::isRegister(cell.address) && number != 0 && std::in_range<std::int32_t>(number)
                ? m_operands.ofRegister(value.moment, cell, false).source
                : std::nullopt;
        if (const auto flows = source ? flowsAt(*source) : std::vector<flow::Flow>();
            !flows.empty() && flows.front().to.size == sizeof(std::int32_t)) {
            cell.bytes.resize(sizeof(std::int32_t));
        }
        return cell;
    }

    /// The instruction that has loaded the constant, before any that have only widened or scaled it.
    [[nodiscard]] Mark loadOfConstant(Mark moment) {
        constexpr int kMostOperations = 8;
        for (int i = 0; i < kMostOperations; ++i) {
            const std::vector<flow::Flow> flows = flowsAt(moment);
            if (flows.empty() || flows.front().from.size() != 1 ||
                !flow::isRegister(flows.front().from[0].at)) {
                break;
            }
            const flow::Part& input = flows.front().from[0];
            const auto earlier = m_operands.ofRegister(moment, {input.at, input.value}, false).source;
            if (!earlier) {
                break;
            }
            moment = *earlier;
        }
        return moment;
    }

    /// `use` is a moment at which the last link has its value.
    void explainConstant(const Mark& use) {
        const Found load = m_search.at(loadOfConstant(*m_origin.source()));
        const StackFrame& frame = load.stack.front();
        Link& last = m_answer.links.back();
        const Stack later = m_search.at(last.kind == Link::Kind::Computed ? use : last.spot.moment).stack;
        const bool returned = std::ranges::none_of(later, [&frame](const StackFrame& one) {
            return one.cfa == frame.cfa && one.function == frame.function;
        });
        if (frame.function == nullptr) {
            return;
        }
        if (!returned || load.stack.size() < 2) {
            last.by = last.kind == Link::Kind::Computed ? "a constant" : last.by;
            addDecisions(last.kind == Link::Kind::Computed ? use : load.moment());
            return;
        }
        Link link{Link::Kind::Computed, authorsSpot(m_search.image(), load), last.value,
                  "a constant that " + frame.function->name() + " returned"};
        if (last.kind == Link::Kind::Computed) {
            m_answer.links.pop_back();
        }
        m_answer.links.push_back(std::move(link));
        m_answer.address = 0;
        m_answer.computation = {};
        // The compiler can load the result before the branches that decide to return it.
        const Mark segment{load.moment().calls};
        const Position from{load.moment(), segment};
        const Window rest{from, Mark::endOf(m_answer.links.front().spot.moment.calls)};
        Mark end = load.moment();
        m_search.forEach(rest, {{{load.stack[1].pc}}}, [&](const Hit& hit, Probe& probe) {
            end = hit.position.at;
            return probe.registers().sp() < frame.cfa;
        });
        addDecisions(end, frame);
    }

    /// Lists the operands of the last branches of a frame, by default the innermost one.
    void addDecisions(Mark before, std::optional<StackFrame> frame = {}) {
        constexpr std::size_t kMostBranches = 3;
        frame = frame ? frame : m_search.at(before).stack.front();
        if (frame->function == nullptr) {
            return;
        }
        if (const Function* hot = m_search.image().functionAt(frame->function->hotPart)) {
            frame->function = hot; // its branch has led to the rare code
        }
        std::vector<Address> code{frame->function->begin};
        const process::ProcessMemory memory(m_search.replays().roots().back().slot->pid.load());
        for (const flow::Instruction* one : m_operands.code().instructionsOf(memory, *frame->function)) {
            if (one->branch == flow::Instruction::Branch::Jump && one->fallsThrough &&
                one->address != code.back()) {
                code.push_back(one->address);
            }
        }
        // An earlier segment would take long, and its branches are seldom the cause.
        std::set<Address> seen{frame->function->begin};
        const std::uint64_t segment = before.calls;
        const Wanted wanted = m_search.inFrame(*frame, code);
        for (std::optional<Found> branch; seen.size() <= kMostBranches; before = branch->moment()) {
            branch.reset();
            for (const Window& window : m_search.windowsBefore(before)) {
                if (!branch && window.from.at.calls == segment) {
                    branch = m_search.lastIn(window, wanted);
                }
            }
            if (!branch || !seen.insert(branch->stack.front().pc).second) {
                break;
            }
            addOperandsOf(*branch);
        }
    }

    void addOperandsOf(const Found& branch) {
        Computation& all = m_answer.computation;
        const int line = authorsSpot(m_search.image(), branch).line;
        for (Operand operand : m_operands.ofBranch(branch.moment()).computation.operands) {
            if (isInput(operand) && std::ranges::none_of(all.operands, [&operand](const Operand& one) {
                    return one.cell.address == operand.cell.address && one.cell.bytes == operand.cell.bytes;
                })) {
                operand.copied = false;
                operand.decides = true;
                operand.remark = "condition in line " + std::to_string(line);
                operand.remarkKind = Operand::RemarkKind::Other;
                all.operands.push_back(std::move(operand));
                all.summary = "the operands are those of the last branches before it";
            }
        }
    }

    const HistorySearch& m_search;
    Provenance& m_answer;
    OriginSearch m_origin;
    OperandSearch m_operands;
};

} // namespace

void followHeldValue(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& request,
                     Provenance& answer) {
    HeldValueSearch(inquiry, search, request, answer)
        .run(request.held, request.kind == OriginRequest::Kind::HeldCopies);
}

} // namespace stopline::seek
