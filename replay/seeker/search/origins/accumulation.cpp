#include "replay/seeker/search/origins/accumulation.h"

#include "replay/seeker/flow/arithmetic.h"

#include <algorithm>
#include <cmath>

namespace stopline::seek {

namespace {

constexpr std::size_t kListedTerms = 4;
constexpr std::uint64_t kMostFiniteTerms = 100'000;

bool isFiniteReal(const std::string& bytes) {
    return std::isfinite(flow::realOf(bytes));
}

bool isZero(const std::string& bytes) {
    return bytes.find_first_not_of('\0') == std::string::npos;
}

/// Collects the last accumulation of a window, and joins it to that of the later windows.
class TermCollector {
  public:
    TermCollector(bool seeksNan, bool startsAtZero) : m_seeksNan(seeksNan), m_startsAtZero(startsAtZero) {}

    void add(Term term) {
        const std::string& old = term.carried.value;
        const bool starts = m_seeksNan ? isFiniteReal(old) : m_startsAtZero && isZero(old);
        if (starts || (m_window.count != 0 && !continues(old))) {
            restart();
        }
        m_latest = term.result.value;
        if (++m_window.count == 1 || !m_seeksNan) {
            m_window.terms.push_back(std::move(term));
        }
        if (m_window.terms.size() > kMostFiniteTerms) {
            m_window.terms.pop_front();
            --m_window.count;
            m_window.isWhole = false;
        }
    }
    /// For an instruction that may just as well serve another purpose.
    void addIfItContinues(Term term) {
        if (m_window.count == 0 || continues(term.carried.value)) {
            add(std::move(term));
        }
    }
    /// Something else has replaced the value.
    void restart() { m_window = {.isWhole = true}; }

    /// True if earlier windows need not be looked at.
    bool endWindow() {
        Accumulation earlier = std::exchange(m_window, {});
        if (earlier.count == 0 || (m_all.count != 0 && !continues(m_all.terms.front().carried.value))) {
            m_all.isWhole = earlier.isWhole || earlier.count != 0;
            return m_all.isWhole;
        }
        m_all.terms.insert(m_all.terms.begin(), earlier.terms.begin(), earlier.terms.end());
        m_all.count += earlier.count;
        m_all.isWhole = earlier.isWhole;
        return m_all.isWhole || (!m_seeksNan && m_all.count >= kMostFiniteTerms);
    }
    [[nodiscard]] Accumulation result() && {
        // Terms before a zero add nothing to the value.
        m_all.isWhole = m_all.isWhole || (!m_all.terms.empty() && isZero(m_all.terms.front().carried.value));
        return std::move(m_all);
    }

  private:
    [[nodiscard]] bool continues(const std::string& old) const {
        return old == m_latest ||
               (m_seeksNan && std::isnan(flow::realOf(old)) && std::isnan(flow::realOf(m_latest)));
    }

    bool m_seeksNan;
    bool m_startsAtZero;
    Accumulation m_window;
    Accumulation m_all;
    std::string m_latest;
};

/// They reach back to the start of the segment, and grow slowly enough for a search that stops at each hit.
std::vector<Window> growingWindows(const Mark& end) {
    constexpr std::uint64_t kGrowth = 8;
    std::vector<Window> windows;
    Mark to = end;
    for (std::uint64_t step = 1; !to.hops.empty();) {
        const bool lastOfHop = step >= to.hops.back().count;
        const Mark from = to.back(std::min(step, to.hops.back().count));
        windows.push_back({Position::on(from), std::exchange(to, from)});
        step = lastOfHop ? 1 : step * kGrowth;
    }
    return windows;
}

/// Add for all ways of adding to a source.
flow::Operation familyOf(const flow::Flow& flow, std::size_t source) {
    using enum flow::Operation;
    const bool adds =
        (flow.operation == Subtract && source == 0) || (flow.operation == MultiplyAdd && source == 2);
    return !flow.real ? Other : adds ? Add : flow.operation;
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

std::vector<std::size_t> Accumulation::largest() const {
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < terms.size(); ++i) {
        if (terms[i].weight > 0) {
            positions.push_back(i);
        }
    }
    std::ranges::stable_sort(positions, std::greater(), [this](std::size_t i) { return terms[i].weight; });
    positions.resize(std::min(positions.size(), kListedTerms));
    return positions;
}

bool AccumulationSearch::accumulates(const Cycle& cycle) {
    using enum flow::Operation;
    const auto family = [](const Passage& one) { return familyOf(one.flow, one.input.source); };
    const flow::Operation first = family(*cycle.passages.front());
    return (first == Add || first == Multiply || first == Minimum || first == Maximum) &&
           std::ranges::all_of(cycle.passages, [&](const auto& one) { return family(*one) == first; });
}

std::map<Address, Input> AccumulationSearch::inputsLike(const Cycle& cycle,
                                                        const ProcessMemory& memory) const {
    const Passage& head = *cycle.passages.front();
    std::map<Address, Input> inputs;
    std::set<std::pair<flow::Location, flow::Location>> places;
    for (const auto& passage : cycle.passages) {
        const Input& input = inputs[passage->input.pc] = passage->input;
        const std::vector<flow::Part> sources =
            flow::flowsOf(*m_code.at(memory, input.pc)).at(input.flow).from;
        if (input.source < sources.size()) {
            places.emplace(sources[input.source].at, sources[input.source].base);
        }
    }
    const Function* function = m_search.image().functionAt(head.input.pc);
    if (function == nullptr || familyOf(head.flow, head.input.source) != flow::Operation::Add) {
        return inputs;
    }
    for (const flow::Instruction* instruction : m_code.instructionsOf(memory, *function)) {
        const std::vector<flow::Flow> flows = flow::flowsOf(*instruction);
        for (std::size_t i = 0; i < flows.size(); ++i) {
            for (std::size_t source = 0; source < flows[i].from.size(); ++source) {
                const flow::Part& part = flows[i].from[source];
                if (familyOf(flows[i], source) == flow::Operation::Add &&
                    places.contains({part.at, part.base})) {
                    inputs.try_emplace(instruction->address, Input{instruction->address, i, source});
                }
            }
        }
    }
    return inputs;
}

Accumulation AccumulationSearch::inRegisters(const Cycle& cycle) const {
    const Passage& head = *cycle.passages.front();
    const bool chooses =
        head.flow.operation == flow::Operation::Minimum || head.flow.operation == flow::Operation::Maximum;
    const ProcessMemory unpatched(m_search.replays().roots().back().slot->pid.load());
    const std::map<Address, Input> inputs = inputsLike(cycle, unpatched);
    Wanted wanted;
    std::ranges::transform(inputs, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    TermCollector terms(!isFiniteReal(flow::resultOf(head.flow)), !m_compares);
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
            if (chooses && !m_compares && flow::chosenSource(update) != input.source) {
                terms.restart();
            }
            Term term{hit.position.at.then(Trigger::code(instruction.next)),
                      update.to,
                      hit.position.at,
                      carried,
                      input,
                      weightOf(update, flow::realOf(carried.value), flow::realOf(update.to.value))};
            const bool inCycle = std::ranges::any_of(
                cycle.passages, [&input](const auto& one) { return one->input == input; });
            inCycle ? terms.add(std::move(term)) : terms.addIfItContinues(std::move(term));
            return true;
        });
        if (terms.endWindow()) {
            break;
        }
    }
    return std::move(terms).result();
}

Accumulation AccumulationSearch::inMemory(const Mark& write, const Cell& cell, bool real,
                                          const std::function<bool(const Term&)>& updates) const {
    const bool seeksNan = real && !isFiniteReal(cell.bytes);
    const auto valueOf = real ? flow::realOf : flow::integerOf;
    auto probe = m_search.replays().reach(write);
    const Function* function = m_search.image().functionAt(probe->registers().pc());
    std::map<Address, bool> isUpdate{{probe->registers().pc(), true}}; // by the address after the store
    std::vector<Trigger> watched{m_search.watch(*probe, cell.address, cell.bytes.size()).front()};
    std::vector<Window> windows = growingWindows(write);
    if (seeksNan) { // otherwise each time step would be a link
        std::ranges::copy(m_search.windowsBefore({write.calls}), std::back_inserter(windows));
    }
    TermCollector terms(seeksNan, !m_compares);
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
            Term term{hit->position.at,
                      value,
                      hit->position.at.back(1),
                      old,
                      {},
                      std::abs(valueOf(value.value) - valueOf(old.value))};
            const Address pc = hit->inCall || hit->threadPc != 0 ? 0 : probe->registers().pc();
            const auto [known, isNew] = isUpdate.try_emplace(pc);
            if (isNew && function != nullptr && m_search.image().functionAt(pc) == function) {
                known->second = updates(term);
            }
            known->second ? terms.add(std::move(term)) : terms.restart();
        }
        if (terms.endWindow()) {
            break;
        }
    }
    return std::move(terms).result();
}

} // namespace stopline::seek
