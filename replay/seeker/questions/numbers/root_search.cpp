#include "replay/seeker/questions/numbers/root_search.h"

#include <algorithm>
#include <cstring>

namespace stopline::numbers {

namespace {

constexpr std::uint32_t kLongSum = 32;
constexpr std::uint32_t kMostDepth = (1U << 24) - 1;
constexpr std::size_t kMostRoots = std::size_t{1} << 18;
constexpr std::size_t kFewestEntries = std::size_t{1} << 18;
constexpr std::size_t kMostEntries = std::size_t{1} << 22;

} // namespace

RootSearch::RootSearch(NumberSet known, double wanted)
    : m_known(std::move(known)), m_wanted(magnitudeOf(wanted)), m_roots{{{}, {}, Root::Kind::None}},
      m_foreign(kFewestEntries) {}

bool RootSearch::isKnown(const Operation& operation) const {
    if (!operation.isSingle || operation.result == 0) {
        return m_known.has(operation.result, false);
    }
    return m_known.hasOperandsOf(operation) &&
           (!NumberSet::cancels(operation) || m_known.has(operation.result, true));
}

/// A root whose result comes straight back to it has begun a sum. Its order of terms depends on the layout.
RootSearch::Label RootSearch::labelOf(double value, const Operation& user, const Source& source) {
    const Entry& entry = entryOf(magnitudeOf(value));
    if (entry.magnitude != magnitudeOf(value) || user.kind == Operation::Kind::FromInteger) {
        return {};
    }
    Found& root = m_roots[entry.label.root];
    if (entry.label.depth == 0 && root.kind == Root::Kind::Other && root.source.site == source.site &&
        root.operation.kind == Operation::Kind::Add && user.kind == Operation::Kind::Add &&
        root.source.segment == source.segment && root.source.visit + 1 == source.visit &&
        !root.isFirstForeign && !root.isSecondForeign) {
        root.kind = Root::Kind::Sum;
    }
    return entry.label;
}

void RootSearch::addCall(const char* arguments, const Source& source) {
    m_arguments.resize(std::max<std::size_t>(m_arguments.size(), source.thread + 1U));
    std::memcpy(m_arguments[source.thread].data(), arguments, 2 * sizeof(double));
}

RootSearch::Label RootSearch::labelOfArguments(const Source& source) {
    for (const double whole :
         source.thread < m_arguments.size() ? m_arguments[source.thread] : std::array<double, 2>()) {
        for (const double value : {whole, double(std::bit_cast<std::array<float, 2>>(whole).front())}) {
            if (const Label label = labelOf(value, {Operation::Kind::Unary}, source); label.root != 0) {
                return label;
            }
        }
    }
    return {};
}

/// Harmless foreign numbers, such as the offset of a subdomain, soon vanish in a known result. A fault lasts.
RootSearch::Label RootSearch::stronger(Label one, Label other) const {
    const auto weight = [this](Label label) {
        const Root::Kind kind = m_roots[label.root].kind;
        return std::tuple(kind > Root::Kind::Rounding, std::uint32_t(label.depth), kind, ~label.root);
    };
    return weight(other) > weight(one) ? other : one;
}

RootSearch::Label RootSearch::addRoot(const Operation& operation, const Source& source) {
    std::uint32_t& last = m_sites[source.site].lastRoot;
    if (m_roots.size() < kMostRoots || last == 0) { // later ones count as their site's last one
        const bool hasNumbers = operation.kind != Operation::Kind::FromInteger;
        last = std::uint32_t(m_roots.size());
        m_roots.push_back({operation, source,
                           NumberSet::cancels(operation) && m_known.hasOperandsOf(operation)
                               ? Root::Kind::Rounding
                               : Root::Kind::Other,
                           hasNumbers && !m_known.has(operation.first, operation.isSingle),
                           !m_known.has(operation.second, operation.isSingle)});
    }
    return {last};
}

void RootSearch::remember(double value, Label label) {
    constexpr std::size_t kSparseness = 64;
    if (++m_used * kSparseness > m_foreign.size() && m_foreign.size() < kMostEntries) {
        for (const Entry& one : std::exchange(m_foreign, std::vector<Entry>(m_foreign.size() * 4))) {
            if (one.label.root != 0) {
                entryOf(one.magnitude) = one;
            }
        }
    }
    entryOf(magnitudeOf(value)) = {magnitudeOf(value), label};
    m_deepest = stronger(m_deepest, label);
    if (magnitudeOf(value) == m_wanted) {
        m_ofWanted = stronger(m_ofWanted, label);
    }
}

void RootSearch::add(const Operation& operation, const Source& source) {
    if (source.site >= m_sites.size()) {
        m_sites.resize(source.site + 1);
    }
    const bool adds = operation.kind == Operation::Kind::Add;
    bool& isInLongSum = m_sites[source.site].isInLongSum;
    // One of the many partial results of a long sum is easily known by chance.
    const bool mayGoOn = adds && isInLongSum;
    if (operation.result == 0 || (!mayGoOn && isKnown(operation))) {
        return;
    }
    const Label first = labelOf(operation.first, operation, source);
    const Label second = labelOf(operation.second, operation, source);
    const std::uint32_t additions =
        adds ? std::min<std::uint32_t>(std::max<std::uint32_t>(first.additions, second.additions) + 1,
                                       kLongSum)
             : 0;
    isInLongSum = adds ? additions == kLongSum : isInLongSum;
    if (mayGoOn && !isInLongSum && isKnown(operation)) {
        return;
    }
    Label label = source.isInMathLibrary ? labelOfArguments(source) : Label();
    label = label.root != 0 ? label : stronger(first, second);
    if (label.root == 0) {
        label = addRoot(operation, source);
    } else if (!adds && !source.isInMathLibrary && label.depth < kMostDepth) {
        ++label.depth;
    }
    label.additions = additions & UINT8_MAX;
    remember(operation.result, label);
}

std::optional<RootSearch::Found> RootSearch::best() const {
    const Label label = m_ofWanted.root != 0 ? m_ofWanted : m_deepest;
    Found found = m_roots[label.root];
    found.depth = label.depth;
    found.reachesWanted = m_ofWanted.root != 0;
    return label.root != 0 ? std::optional(found) : std::nullopt;
}

} // namespace stopline::numbers
