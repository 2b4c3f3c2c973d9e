#include "replay/seeker/questions/numbers/number_set.h"

#include <algorithm>
#include <stdexcept>

namespace stopline::numbers {

namespace {

constexpr std::size_t kRecentKeys = 2048;
constexpr std::uint64_t kSpread = 0x9e3779b97f4a7c15;

std::uint64_t bitsFor(std::uint64_t hash) {
    const auto bit = [hash](int shift) { return std::uint64_t{1} << (hash >> shift & 63); };
    return bit(28) | bit(34) | bit(40) | bit(46) | bit(52) | bit(58);
}

/// Two numbers that identify an operation, whatever the order of its operands. A small addend matters only as
/// far as it changes the sum.
std::pair<double, double> identityOf(const Operation& one) {
    const double first = std::abs(one.first);
    const double second = std::abs(one.second);
    return {std::max(first, second), one.kind == Operation::Kind::Add
                                         ? 3 * std::max(first, second) + std::abs(one.result)
                                         : one.result};
}

std::uint64_t keyOfPair(const Operation& one, std::uint64_t first, std::uint64_t second) {
    return mixed(first * 8 + std::uint64_t(one.kind) + 1) ^ second;
}

} // namespace

NumberSet::NumberSet(bool isCoarse)
    : m_words(seek::kMostPayloadBytes / sizeof(std::uint64_t)), m_recent(kRecentKeys), m_isCoarse(isCoarse) {}

NumberSet::NumberSet(std::string_view bytes, bool isCoarse)
    : m_words(bytes.size() / sizeof(std::uint64_t)), m_isCoarse(isCoarse) {
    if (m_words.empty() || !std::has_single_bit(bytes.size())) {
        throw std::invalid_argument("the numbers of the good run cannot be read");
    }
    bytes.copy(reinterpret_cast<char*>(m_words.data()), bytes.size());
}

inline void NumberSet::insert(std::uint64_t key) {
    if (std::exchange(m_recent[key * kSpread >> (64 - std::countr_zero(kRecentKeys))], key) != key) {
        const std::uint64_t hash = mixed(key);
        std::uint64_t& word = m_words[hash & (m_words.size() - 1)];
        const std::uint64_t bits = bitsFor(hash);
        m_size += (word & bits) != bits ? 1 : 0;
        word |= bits;
    }
}

inline bool NumberSet::contains(std::uint64_t key) const {
    const std::uint64_t hash = mixed(key);
    return key == 0 || (~m_words[hash & (m_words.size() - 1)] & bitsFor(hash)) == 0;
}

void NumberSet::add(const Operation& operation) {
    const Grid grid(operation.isSingle, m_isCoarse);
    insert(grid.cellOf(operation.first));
    insert(grid.cellOf(operation.second));
    insert(grid.cellOf(operation.result));
    if (isKnownByOperands(operation)) {
        const auto [first, second] = identityOf(operation);
        insert(keyOfPair(operation, grid.cellOf(first), grid.cellOf(second)));
    }
}

std::string NumberSet::bytes() const {
    constexpr std::uint64_t kWordsPerNumber = 16; // the sets of several ranks are united
    std::vector<std::uint64_t> folded(std::min(std::bit_ceil(m_size * kWordsPerNumber), m_words.size()));
    for (std::size_t i = 0; i < m_words.size(); ++i) {
        folded[i & (folded.size() - 1)] |= m_words[i];
    }
    return {reinterpret_cast<const char*>(folded.data()), folded.size() * sizeof(std::uint64_t)};
}

bool NumberSet::has(double value, bool isSingle) const {
    const Grid grid(isSingle, m_isCoarse);
    return contains(grid.cellOf(value)) || contains(grid.nearCellOf(value));
}

bool NumberSet::hasOperandsOf(const Operation& operation) const {
    const Grid grid(operation.isSingle, m_isCoarse);
    const std::pair<double, double> identity = identityOf(operation);
    const auto hasWith = [&](std::uint64_t first) {
        return contains(keyOfPair(operation, first, grid.cellOf(identity.second))) ||
               contains(keyOfPair(operation, first, grid.nearCellOf(identity.second)));
    };
    return hasWith(grid.cellOf(identity.first)) || hasWith(grid.nearCellOf(identity.first));
}

} // namespace stopline::numbers
