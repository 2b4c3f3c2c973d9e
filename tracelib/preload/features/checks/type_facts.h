#pragma once

#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/rank/mpi/type_walk.h"

namespace stopline::preload {

/// Caches the facts and layouts of the datatypes that the program uses. RankChecker owns it, and must call
/// invalidate() when a type is freed.
class TypeCatalog {
  public:
    [[nodiscard]] const TypeFacts& factsOf(MPI_Datatype type);
    /// The result may be null, and is valid until the next call.
    [[nodiscard]] const TypeLayout* layoutOf(MPI_Datatype type) { return m_layouts.of(type); }
    /// Drops all entries, because MPI reuses the handles of freed types.
    void invalidate();

  private:
    struct Cached {
        std::uint64_t generation;
        TypeFacts facts;
    };

    TypeLayouts m_layouts;
    RecentValues<Cached, 128> m_facts;
    std::uint64_t m_generation = 1;
};

} // namespace stopline::preload
