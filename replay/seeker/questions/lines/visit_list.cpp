#include "replay/seeker/questions/lines/visit_list.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace stopline::seek {

namespace {

long double numberIn(const VisitValue& value) {
    switch (value.kind) {
    case VisitValue::Kind::Signed:
        return std::int64_t(value.bits);
    case VisitValue::Kind::Float:
    case VisitValue::Kind::Double:
        return std::bit_cast<double>(value.bits);
    default:
        return value.bits;
    }
}

} // namespace

VisitValue visitValueOf(const expression::Number& number) {
    using Kind = VisitValue::Kind;
    if (number.type.isReal()) {
        return {number.type.bytes == 4 ? Kind::Float : Kind::Double,
                std::bit_cast<std::uint64_t>(number.real)};
    }
    return {number.type.kind == expression::NumberType::Kind::Signed ? Kind::Signed : Kind::Unsigned,
            static_cast<std::uint64_t>(number.integer)};
}

VisitList::VisitList(const VisitRequest& request)
    : m_request(request), m_columns(request.summarises ? request.expressions.size() : 0) {}

void VisitList::Column::add(const VisitValue& value, const ThreadVisit& found) {
    if (value.kind == VisitValue::Kind::Missing || value.kind == VisitValue::Kind::Text) {
        return;
    }
    const long double number = numberIn(value);
    if (std::isnan(number)) {
        if (nans++ == 0) {
            firstNan = found;
        }
        return;
    }
    if (numbers == 0 || number < least.value) {
        least.value = number;
        least.at = found;
    }
    if (numbers == 0 || number > greatest.value) {
        greatest.value = number;
        greatest.at = found;
    }
    ++numbers;
    sum += double(number);
}

bool VisitList::add(ThreadVisit& found) {
    found.visit.number = m_summary.visits += found.times;
    const VisitValue& test = m_request.untilTrue ? found.visit.value : found.condition;
    const bool holds = test.kind != VisitValue::Kind::Missing && numberIn(test) != 0;
    const VisitValue* missing = test.kind == VisitValue::Kind::Missing ? &test : nullptr;
    for (std::size_t i = 0; holds && i < m_request.expressions.size(); ++i) {
        const VisitValue& value = found.column(i);
        if (value.kind == VisitValue::Kind::Missing) {
            missing = &value;
        } else if (m_request.summarises) {
            m_columns[i].add(value, found);
        }
    }
    if (missing != nullptr && m_summary.missing++ == 0) {
        m_summary.whyMissing = missing->text;
    }
    if (holds && ++m_summary.matching <= m_request.mostVisits) {
        const std::scoped_lock lock(m_lock);
        m_listed.push_back(found);
    }
    return holds;
}

bool VisitList::hasEnough() const {
    return !m_request.summarises && m_summary.matching > (m_request.untilTrue ? 0 : m_request.mostVisits);
}

void VisitList::append(const VisitList& next) {
    const auto renumbered = [this](ThreadVisit found) {
        found.visit.number += m_summary.visits;
        return found;
    };
    for (std::size_t i = 0; i < m_columns.size(); ++i) {
        Column& own = m_columns[i];
        const Column& other = next.m_columns[i];
        if (other.numbers != 0 && (own.numbers == 0 || other.least.value < own.least.value)) {
            own.least = {other.least.value, renumbered(other.least.at)};
        }
        if (other.numbers != 0 && (own.numbers == 0 || other.greatest.value > own.greatest.value)) {
            own.greatest = {other.greatest.value, renumbered(other.greatest.at)};
        }
        if (other.nans != 0 && own.nans == 0) {
            own.firstNan = renumbered(other.firstNan);
        }
        own.numbers += other.numbers;
        own.nans += other.nans;
        own.sum += other.sum;
    }
    if (next.m_summary.matching != 0) {
        m_last = renumbered(next.m_last);
    }
    if (m_summary.missing == 0) {
        m_summary.whyMissing = next.m_summary.whyMissing;
    }
    m_summary.visits += next.m_summary.visits;
    m_summary.matching += next.m_summary.matching;
    m_summary.missing += next.m_summary.missing;
}

std::vector<ThreadVisit> VisitList::takeListed() {
    const std::scoped_lock lock(m_lock);
    return std::exchange(m_listed, {});
}

std::vector<ThreadVisit> VisitList::notable() const {
    std::vector<ThreadVisit> visits;
    for (const Column& one : m_columns) {
        visits.insert(visits.end(), {one.least.at, one.greatest.at, one.firstNan, m_last});
    }
    std::ranges::sort(visits, {}, [](const ThreadVisit& one) { return one.visit.number; });
    return visits;
}

VisitSummary VisitList::summary() const {
    VisitSummary summary = m_summary;
    summary.truncated = summary.matching > m_request.mostVisits;
    for (const Column& one : m_columns) {
        summary.statistics.push_back({one.numbers, one.sum, one.least.at.visit.number,
                                      one.greatest.at.visit.number, one.nans, one.firstNan.visit.number});
    }
    return summary;
}

} // namespace stopline::seek
