#include "replay/seeker/questions/lines/visit_taps.h"

#include <bit>

namespace stopline::seek {

void readTappedValue(const expression::Term::Node& term, std::optional<std::uint64_t> bits,
                     VisitValue& value) {
    using Kind = VisitValue::Kind;
    value.bits = bits.value_or(0);
    value.text.clear();
    if (!bits) {
        value.kind = Kind::Missing;
        if (term.kind == expression::Term::Kind::Failure) {
            value.text = term.text;
        } else {
            value.text =
                term.whyInterpreted.empty() ? "bad subscript, pointer or divisor" : term.whyInterpreted;
        }
    } else if (!term.type.isReal()) {
        value.kind = term.type.kind == expression::NumberType::Kind::Signed ? Kind::Signed : Kind::Unsigned;
    } else if (term.type.bytes == sizeof(float)) {
        value.kind = Kind::Float;
        value.bits = std::bit_cast<std::uint64_t>(double(std::bit_cast<float>(std::uint32_t(*bits))));
    } else {
        value.kind = Kind::Double;
    }
}

VisitTaps::VisitTaps(const VisitedLine& line, const VisitRequest& request, Counts known, VisitList& list)
    : m_expressions(request.expressions.size()), m_known(std::move(known)), m_list(list) {
    m_last.visit.further.resize(m_expressions - 1);
    for (const Address code : line.addresses()) {
        std::vector<expression::Term> terms;
        Copy& copy = m_copies.emplace_back(Copy{code});
        for (const LineCode& column : line.columns) {
            const expression::Term& term = column.evaluators.at(code);
            terms.push_back(terms.size() < m_expressions ? term : term.truth());
            copy.terms.push_back(terms.back().operator->());
        }
        addTap(code, std::move(terms));
    }
}

bool VisitTaps::isKnown(const scan::Pass& pass) {
    const auto known = m_known.find({pass.thread, m_copies[pass.site].code});
    if (known == m_known.end()) {
        return false;
    }
    if (--known->second == 0) {
        m_known.erase(known);
    }
    return true;
}

// Most visits differ from the one before only in their count, and a new mark would cost more than the rest.
void VisitTaps::moveTo(const scan::Pass& pass) {
    Visit& visit = m_last.visit;
    const Address code = m_copies[pass.site].code;
    if (m_lastOrdinal != 0 && visit.pc == code && m_last.thread == pass.thread &&
        visit.moment.calls == pass.segment) {
        visit.moment.hops.back().count += pass.ordinal - m_lastOrdinal;
    } else {
        visit.moment = spotOf(pass).moment;
        visit.pc = code;
        m_last.thread = pass.thread;
    }
    visit.event = pass.event;
    m_lastOrdinal = pass.ordinal;
}

void VisitTaps::onPass(const scan::Pass& pass) {
    if (isKnown(pass) || m_list.hasEnough()) {
        return;
    }
    const std::vector<const expression::Term::Node*>& terms = m_copies[pass.site].terms;
    if (terms.size() > m_expressions && pass.value(m_expressions) != 1U) {
        readTappedValue(*terms.back(), pass.value(m_expressions), m_unwanted.condition);
        m_list.add(m_unwanted);
        return;
    }
    moveTo(pass);
    for (std::size_t i = 0; i < m_expressions; ++i) {
        readTappedValue(*terms[i], pass.value(i), m_last.column(i));
    }
    m_list.add(m_last);
}

} // namespace stopline::seek
