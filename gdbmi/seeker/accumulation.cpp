#include "gdbmi/seeker/accumulation.h"

#include "gdbmi/flow/arithmetic.h"

#include <algorithm>
#include <cmath>

namespace stopline::seek {

namespace {

constexpr std::size_t kListedTerms = 4;
constexpr std::uint64_t kMostFiniteTerms = 100'000;

bool isFiniteReal(const std::string& bytes) {
    return std::isfinite(flow::realOf(bytes));
}

/// Collects the last accumulation of a window, and joins it to that of the later windows.
class TermCollector {
  public:
    explicit TermCollector(bool seeksNan) : m_seeksNan(seeksNan) {}

    void add(Term term) {
        const std::string& old = term.carried.value;
        const bool starts = m_seeksNan ? isFiniteReal(old) : old.find_first_not_of('\0') == std::string::npos;
        if (starts || (m_window.count != 0 && !continues(old))) {
            restart();
        }
        m_latest = term.result.value;
        term.number = ++m_window.count;
        if (term.number == 1) {
            m_window.first = term;
        }
        if (!m_seeksNan) {
            keepIfLarge(m_window.largest, std::move(term));
        }
    }
    /// Something else has replaced the value.
    void restart() { m_window = {.isWhole = true}; }

    /// True if earlier windows need not be looked at.
    bool endWindow() {
        Accumulation earlier = std::exchange(m_window, {});
        if (earlier.count == 0 || (m_all.count != 0 && !continues(m_all.first.carried.value))) {
            m_all.isWhole = earlier.isWhole || earlier.count != 0;
            return m_all.isWhole;
        }
        for (Term& term : m_all.largest) {
            term.number += earlier.count;
            keepIfLarge(earlier.largest, std::move(term));
        }
        earlier.count += m_all.count;
        m_all = std::move(earlier);
        return m_all.isWhole || (!m_seeksNan && m_all.count >= kMostFiniteTerms);
    }
    [[nodiscard]] const Accumulation& result() const { return m_all; }

  private:
    [[nodiscard]] bool continues(const std::string& old) const {
        return old == m_latest ||
               (m_seeksNan && std::isnan(flow::realOf(old)) && std::isnan(flow::realOf(m_latest)));
    }
    static void keepIfLarge(std::vector<Term>& largest, Term term) {
        const auto place = std::ranges::upper_bound(largest, term.weight, std::greater(), &Term::weight);
        if (place - largest.begin() < std::ptrdiff_t(kListedTerms) && term.weight > 0) {
            largest.insert(place, std::move(term));
            largest.resize(std::min(largest.size(), kListedTerms));
        }
    }

    bool m_seeksNan;
    Accumulation m_window;
    Accumulation m_all;
    std::string m_latest;
};

/// They reach back to the start of the segment, and grow slowly enough for a search that stops at each hit.
std::vector<Window> growingWindows(const Moment& end) {
    constexpr std::uint64_t kGrowth = 8;
    std::vector<Window> windows;
    Moment to = end;
    for (std::uint64_t step = 1; !to.hops.empty();) {
        const bool lastOfHop = step >= to.hops.back().count;
        const Moment from = to.back(std::min(step, to.hops.back().count));
        windows.push_back({Position::on(from), std::exchange(to, from)});
        step = lastOfHop ? 1 : step * kGrowth;
    }
    return windows;
}

double weightOf(const flow::Flow& update, double old, double result) {
    switch (update.operation) {
    case flow::Operation::Multiply:
        return std::abs(std::log(std::abs(result / old)));
    case flow::Operation::Minimum:
    case flow::Operation::Maximum:
        return 0;
    default:
        return std::abs(result - old);
    }
}

} // namespace

bool AccumulationSearch::accumulates(const Cycle& cycle) {
    using enum flow::Operation;
    const auto family = [](const Passage& one) {
        const flow::Operation operation = one.flow.operation;
        const bool adds = (operation == Subtract && one.input.source == 0) ||
                          (operation == MultiplyAdd && one.input.source == 2);
        return !one.flow.real ? Other : adds ? Add : operation;
    };
    const flow::Operation first = family(*cycle.passages.front());
    return (first == Add || first == Multiply || first == Minimum || first == Maximum) &&
           std::ranges::all_of(cycle.passages, [&](const auto& one) { return family(*one) == first; });
}

Accumulation AccumulationSearch::inRegisters(const Cycle& cycle) const {
    const Passage& head = *cycle.passages.front();
    const bool chooses =
        head.flow.operation == flow::Operation::Minimum || head.flow.operation == flow::Operation::Maximum;
    std::map<Address, Input> inputs;
    Wanted wanted;
    for (const auto& passage : cycle.passages) {
        inputs[passage->input.pc] = passage->input;
    }
    std::ranges::transform(inputs, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    const ProcessMemory unpatched(m_search.replays().roots().back().slot->pid.load());
    TermCollector terms(!isFiniteReal(flow::resultOf(head.flow)));
    for (const Window& window : growingWindows(head.before.then(Trigger::code(head.next)))) {
        m_search.forEach(window, wanted, [&](const Hit& hit, Probe& probe) {
            const Input& input = inputs.at(hit.trigger.address);
            const flow::Instruction& instruction = *m_code.at(unpatched, input.pc);
            flow::Flow update = flow::flowsOf(instruction, probe.tracee().machine()).at(input.flow);
            if (update.operation == flow::Operation::Copy) { // the lane is masked
                return true;
            }
            const flow::Part& carried = update.from.at(input.source);
            update.to.value = flow::resultOf(update);
            if (chooses && flow::chosenSource(update) != input.source) {
                terms.restart();
            }
            terms.add({hit.position.at.then(Trigger::code(instruction.next)), update.to, hit.position.at,
                       carried,
                       weightOf(update, flow::realOf(carried.value), flow::realOf(update.to.value))});
            return true;
        });
        if (terms.endWindow()) {
            break;
        }
    }
    return terms.result();
}

Accumulation AccumulationSearch::inMemory(const Moment& write, const Cell& cell, bool real) const {
    const bool seeksNan = real && !isFiniteReal(cell.bytes);
    const auto valueOf = real ? flow::realOf : flow::integerOf;
    auto probe = m_search.replays().reach(write);
    const Address afterStore = probe->registers().rip;
    std::vector<Trigger> watched{m_search.watch(*probe, cell.address, cell.bytes.size()).front()};
    std::vector<Window> windows = growingWindows(write);
    if (seeksNan) { // otherwise each time step would be a link
        std::ranges::copy(m_search.windowsBefore({write.calls}), std::back_inserter(windows));
    }
    TermCollector terms(seeksNan);
    for (const Window& window : windows) {
        if (!m_search.carryInto(window, watched)) {
            break;
        }
        probe = m_search.replays().reach(window.from.at);
        flow::Part value{watched.front().address, cell.bytes.size()};
        value.value = probe->memory().read(value.at, value.size);
        Walk walk(*probe, window.from, window.to, {{}, watched});
        while (const auto hit = walk.next()) {
            const flow::Part old = value;
            value.value = probe->memory().read(value.at, value.size);
            if (hit->inCall || hit->threadPc != 0 || probe->registers().rip != afterStore) {
                terms.restart();
            } else {
                terms.add({hit->position.at, value, hit->position.at.back(1), old,
                           std::abs(valueOf(value.value) - valueOf(old.value))});
            }
        }
        if (terms.endWindow()) {
            break;
        }
    }
    return terms.result();
}

} // namespace stopline::seek
