#include "tracelib/preload/checks/type_facts.h"

#include "tracelib/preload/datalog/type_contents.h"

#include <algorithm>

namespace stopline::preload {

using trace::TypeSignature;

namespace {

TypeSignature basicSignature(MPI_Datatype type) {
    char name[MPI_MAX_OBJECT_NAME] = {};
    int length = 0;
    STOPLINE_LOCAL_MPI(Type_get_name)(type, name, &length);
    const auto all = trace::basicTypes();
    const auto found = std::ranges::find(all, std::string_view(name), &trace::BasicType::name);
    TypeSignature signature;
    signature.length = 1;
    signature.runs[0] = {0, 1, 1};
    if (found != all.end()) {
        signature.runs[0] = {std::uint8_t(found - all.begin()), std::uint8_t(TypeBounds(type).size), 1};
    }
    return signature;
}

/// Appends `bytes` bytes of data whose signature repeats `part`.
void appendSignature(TypeSignature& whole, const TypeSignature& part, std::int64_t bytes) {
    for (std::size_t i = 0; bytes > 0 && !whole.truncated; ++i) {
        if (part.length == 0 || (part.truncated && i == part.length)) {
            whole.truncated = true;
            return;
        }
        const TypeSignature::Run& run = part.runs[i % part.length];
        const std::int64_t count = part.uniform() ? bytes / run.bytes : run.count;
        const bool merges = whole.length > 0 && whole.runs[whole.length - 1].type == run.type;
        const std::size_t at = whole.length - (merges ? 1U : 0U);
        whole.truncated =
            at == TypeSignature::kMostRuns || count == 0 || whole.runs[at].count + count > UINT32_MAX;
        if (!whole.truncated) {
            whole.runs[at] = {run.type, run.bytes, std::uint32_t(whole.runs[at].count + count)};
            whole.length = std::uint8_t(at + 1);
            bytes -= count * run.bytes;
        }
    }
}

TypeFacts examineType(MPI_Datatype type) {
    const TypeEnvelope envelope(type);
    if (envelope.types == 0) {
        return {basicSignature(type), envelope.combiner != MPI_COMBINER_NAMED};
    }
    TypeFacts facts{{}, true};
    withTypeContents(type, envelope, [&](const TypeContents& contents) {
        if (contents.combiner != MPI_COMBINER_STRUCT) {
            facts = examineType(contents.types[0]);
            facts.byteOffsets =
                facts.byteOffsets || (envelope.addresses > 0 && contents.combiner != MPI_COMBINER_RESIZED);
            return true;
        }
        for (int i = 0; i < envelope.types && !facts.signature.truncated; ++i) {
            const auto member = contents.types[i];
            appendSignature(facts.signature, examineType(member).signature,
                            contents.integers[1 + i] * TypeBounds(member).size);
        }
        return true;
    });
    return facts;
}

} // namespace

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
