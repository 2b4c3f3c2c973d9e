#include "replay/seeker/questions/origins/term_collector.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stopline::seek {

namespace {

constexpr std::size_t kListedTerms = 4;
constexpr std::uint64_t kTermsWithoutGaps = 1000;
constexpr std::uint64_t kMostComparedTerms = 100'000;

bool mattersMore(const KeptTerm& one, const KeptTerm& other) {
    return std::pair(one.update.weight, other.position) > std::pair(other.update.weight, one.position);
}

} // namespace

std::vector<KeptTerm> Accumulation::largest() const {
    std::vector<KeptTerm> found;
    std::ranges::copy_if(terms, std::back_inserter(found),
                         [](const auto& one) { return one.update.weight > 0; });
    std::ranges::sort(found, mattersMore);
    found.resize(std::min(found.size(), kListedTerms));
    return found;
}

const KeptTerm* Accumulation::at(std::uint64_t position) const {
    const auto found = std::ranges::lower_bound(terms, position, {}, &KeptTerm::position);
    return found != terms.end() && found->position == position ? &*found : nullptr;
}

double TermCollector::realOf(std::uint64_t word) const {
    return flow::realOf(bytesIn(word, m_size));
}

bool TermCollector::continues(std::uint64_t old) const {
    return old == m_latest ||
           (m_purpose == Purpose::Nan && std::isnan(realOf(old)) && std::isnan(realOf(m_latest)));
}

void TermCollector::add(const KeptTerm& next) {
    const Update& update = next.update;
    const bool starts = m_purpose == Purpose::Nan ? std::isfinite(realOf(update.old))
                                                  : m_purpose == Purpose::Largest && update.old == 0;
    if (starts || (m_window.count != 0 && !continues(update.old))) {
        restart();
    }
    m_latest = update.result;
    const std::uint64_t position = m_window.count++;
    if (m_purpose == Purpose::Comparison) {
        m_window.terms.push_back(next.at(position));
        if (m_window.terms.size() > kMostComparedTerms) {
            m_window.terms.pop_front();
            ++m_dropped;
        }
    } else if (position == 0 ||
               (m_purpose == Purpose::Largest && (position < kTermsWithoutGaps || position == m_wanted))) {
        m_window.terms.push_back(next.at(position));
    } else if (m_purpose == Purpose::Largest && update.weight > 0 &&
               (m_largest.size() < kListedTerms || update.weight > m_largest.back().update.weight)) {
        m_largest.resize(std::min(m_largest.size(), kListedTerms - 1));
        const KeptTerm term = next.at(position);
        m_largest.insert(std::ranges::upper_bound(m_largest, term, mattersMore), term);
    }
}

void TermCollector::addIfItContinues(const KeptTerm& next) {
    if (m_window.count == 0 || continues(next.update.old)) {
        add(next);
    }
}

void TermCollector::restart() {
    m_window.terms.clear();
    m_window.count = m_dropped = 0;
    m_window.isWhole = true;
    m_largest.clear();
}

bool TermCollector::endWindow() {
    Accumulation earlier = std::exchange(m_window, {});
    std::ranges::move(std::exchange(m_largest, {}), std::back_inserter(earlier.terms));
    std::ranges::sort(earlier.terms, {}, &KeptTerm::position);
    const std::uint64_t dropped = std::exchange(m_dropped, 0);
    if (earlier.count == 0 || (m_all.count != 0 && !continues(m_all.terms.front().update.old))) {
        m_all.isWhole = earlier.isWhole || earlier.count != 0;
        return m_all.isWhole;
    }
    earlier.count -= dropped;
    for (KeptTerm& term : earlier.terms) {
        term.position -= dropped;
    }
    for (KeptTerm& term : m_all.terms) {
        term.position += earlier.count;
    }
    m_all.terms.insert(m_all.terms.begin(), earlier.terms.begin(), earlier.terms.end());
    m_all.count += earlier.count;
    m_all.isWhole = earlier.isWhole && dropped == 0;
    STOPLINE_ASSERT(m_all.terms.front().position == 0, "the first term is kept");
    return m_all.isWhole || (m_purpose == Purpose::Comparison && m_all.count >= kMostComparedTerms);
}

Accumulation TermCollector::result() && {
    // Terms before a zero add nothing to the value.
    m_all.isWhole = m_all.isWhole || (!m_all.terms.empty() && m_all.terms.front().update.old == 0);
    return std::move(m_all);
}

} // namespace stopline::seek
