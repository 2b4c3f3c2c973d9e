#include "tracelib/preload/checks/type_facts.h"

#include "tracelib/preload/datalog/type_contents.h"

#include <algorithm>

namespace stopline::preload {

const TypeFacts& TypeCatalog::factsOf(MPI_Datatype type) {
    Cached& cached = m_facts[keyOf(type)];
    if (cached.generation != m_generation) {
        cached = {m_generation, examineType(type)};
    }
    return cached.facts;
}

void TypeCatalog::onCommit(MPI_Datatype type, const CallMark& call) {
    const std::span known(m_committed.data(), m_committedCount);
    if (known.size() < kMostCommitted && TypeEnvelope(type).types != 0 &&
        std::ranges::count(known, type, &Committed::type) == 0 && m_committed.reserve(known.size() + 1)) {
        m_committed[m_committedCount++] = {type, call};
    }
}

void TypeCatalog::onFree(MPI_Datatype type) {
    ++m_generation;
    m_layouts.invalidate();
    m_committedCount -=
        std::ranges::remove(std::span(m_committed.data(), m_committedCount), type, &Committed::type).size();
}

void TypeCatalog::reportLeaks() {
    CheckRecord record;
    record.kind = CheckRecord::Kind::Problem;
    record.problem = RankProblem::DatatypeLeak;
    while (m_committedCount > 0) {
        record.call = m_committed[0].call;
        const auto sameSite = [&record](const Committed& one) { return one.call.site == record.call.site; };
        record.count =
            std::ranges::remove_if(std::span(m_committed.data(), m_committedCount), sameSite).size();
        m_committedCount -= record.count;
        Reporter::write(record);
    }
}

} // namespace stopline::preload
