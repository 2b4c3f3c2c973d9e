#include "replay/seeker/mechanisms/search/stops/closest_visit.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/processor.h"

#include <algorithm>
#include <cstring>

namespace stopline::seek {

namespace {

constexpr std::size_t kStateWordBytes = 4;
constexpr std::uint64_t kStopsOfLookAhead = 20'000;
constexpr std::uint64_t kSkipsPerStop = 1000;
/// A library call leaves other values in the scratch registers when it is replayed. Some match by chance.
constexpr std::int64_t kWeightOfSmallVariable = 16;

std::vector<std::uint32_t> wordsOf(const std::vector<std::uint64_t>& registers) {
    STOPLINE_ASSERT(registers.size() >= processor::kGeneralCount, "a state has all general registers");
    std::vector<std::uint32_t> words(2UL * processor::kGeneralCount);
    std::memcpy(words.data(), registers.data(), words.size() * kStateWordBytes);
    return words;
}

/// Missing bytes count as 0.
void append(std::vector<std::uint32_t>& state, const std::string& bytes, std::size_t words) {
    state.resize(state.size() + words);
    bytes.copy(reinterpret_cast<char*>(state.data() + state.size() - words), words * kStateWordBytes);
}

} // namespace

ClosestVisit::ClosestVisit(const StopState& wanted)
    : m_sp(wanted.registers.at(processor::kSp)), m_wanted(wordsOf(wanted.registers)),
      m_counters(wanted.counters.size()) {
    const auto add = [this](const Cell& cell) {
        STOPLINE_ASSERT(cell.bytes.size() % kStateWordBytes == 0, "a state has whole words");
        m_ranges.emplace_back(cell.address, cell.bytes.size() / kStateWordBytes);
        append(m_wanted, cell.bytes, m_ranges.back().second);
    };
    add(wanted.frame);
    for (const Cell& cell : wanted.variables) {
        if (cell.bytes.size() == kStateWordBytes &&
            cell.address - wanted.frame.address < wanted.frame.bytes.size()) {
            m_smallVariables.insert(m_wanted.size());
        }
        add(cell);
    }
    std::ranges::for_each(wanted.counters, add);
}

ClosestVisit::State ClosestVisit::stateOf(const std::vector<std::uint64_t>& registers,
                                          const process::ProcessMemory& memory) const {
    State state = wordsOf(registers);
    for (const auto& [address, words] : m_ranges) {
        append(state, memory.read(address, words * kStateWordBytes), words);
    }
    return state;
}

std::int64_t ClosestVisit::weightOf(std::size_t word) const {
    if (word + m_counters >= m_wanted.size()) {
        return weightOfCounter();
    }
    return m_smallVariables.contains(word) ? kWeightOfSmallVariable : 1;
}

std::int64_t ClosestVisit::weightOfCounter() const {
    return std::ssize(m_wanted) + std::ssize(m_smallVariables) * kWeightOfSmallVariable;
}

bool ClosestVisit::add(const std::vector<std::uint64_t>& registers, const process::ProcessMemory& memory) {
    m_isFirstRepetition = false;
    if (registers[processor::kSp] != m_sp) {
        return false;
    }
    const auto facts = [this] { return std::tuple(m_everDiffering.size(), m_tied, m_unstable); };
    const auto before = facts();
    State state = stateOf(registers, memory);
    std::vector<std::size_t> differing;
    std::int64_t distance = 0;
    for (std::size_t word = 0; word < state.size(); ++word) {
        if (state[word] != m_wanted[word]) {
            m_everDiffering.insert(differing.emplace_back(word));
            distance += weightOf(word);
        }
    }
    const bool closer = m_closest.empty() || distance < m_distance;
    if (closer) {
        m_closest = std::move(state);
        m_differing = std::move(differing);
        m_distance = distance;
        m_since = 0;
        m_tied = m_unstable = false;
    } else {
        m_isFirstRepetition = m_since == 0 && state == m_closest;
        m_since += kSkipsPerStop;
        m_tied = m_tied || distance == m_distance;
        m_unstable = m_unstable || std::ranges::any_of(m_differing, [&](std::size_t word) {
                         return state[word] != m_closest[word];
                     });
    }
    if (closer || facts() != before) {
        m_filter.reset();
    }
    return closer;
}

/// While words differ, the longer look can reach the next iteration of an outer loop.
void ClosestVisit::skip(std::uint64_t visits) {
    m_since += m_differing.empty() ? visits * kSkipsPerStop : visits;
}

bool ClosestVisit::missesVariable() const {
    return m_unstable && std::ranges::any_of(m_differing, [this](std::size_t word) {
               return m_smallVariables.contains(word);
           });
}

bool ClosestVisit::settled() const {
    return !m_closest.empty() && !m_unstable && m_since >= kStopsOfLookAhead * kSkipsPerStop;
}

expression::Term ClosestVisit::differs(std::size_t word, const State& state) const {
    using expression::Term;
    constexpr expression::NumberType kType{expression::NumberType::Kind::Unsigned, kStateWordBytes};
    const Term known = Term::word(state[word]);
    if (word < 2UL * processor::kGeneralCount) {
        const Term whole = Term::inRegister(unsigned(word / 2));
        return (word % 2 == 0 ? whole : whole.apply(">>", Term::word(32))).bitsAs(kType).apply("!=", known);
    }
    auto range = m_ranges.begin();
    for (word -= 2UL * processor::kGeneralCount; word >= range->second; ++range) {
        word -= range->second;
    }
    return Term::word(std::int64_t(range->first + word * kStateWordBytes)).load(kType).apply("!=", known);
}

const expression::Term& ClosestVisit::filter() {
    using expression::Term;
    if (m_filter) {
        return *m_filter;
    }
    Term distance = Term::word(0); // a lower bound
    for (const std::size_t word : m_everDiffering) {
        const Term one = differs(word, m_wanted);
        distance =
            distance.apply("+", weightOf(word) == 1 ? one : one.apply("*", Term::word(weightOf(word))));
    }
    Term matters = distance.apply(m_tied ? "<" : "<=", Term::word(m_distance));
    for (const std::size_t word : m_differing) {
        matters = m_unstable ? matters : matters.apply("||", differs(word, m_closest));
    }
    return m_filter.emplace(
        Term::inRegister(processor::kSp).apply("==", Term::word(std::int64_t(m_sp))).apply("&&", matters));
}

} // namespace stopline::seek
