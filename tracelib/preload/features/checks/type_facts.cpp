#include "tracelib/preload/features/checks/type_facts.h"

namespace stopline::preload {

const TypeFacts& TypeCatalog::factsOf(MPI_Datatype type) {
    Cached& cached = m_facts[keyOf(type)];
    if (cached.generation != m_generation) {
        cached = {m_generation, examineType(type)};
    }
    return cached.facts;
}

void TypeCatalog::invalidate() {
    ++m_generation;
    m_layouts.invalidate();
}

} // namespace stopline::preload
