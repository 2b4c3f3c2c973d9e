#pragma once

#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/rank/mpi/type_walk.h"

namespace stopline::preload {

/// Knows the datatypes that the program uses.
class TypeCatalog {
  public:
    [[nodiscard]] const TypeFacts& factsOf(MPI_Datatype type);
    /// Valid until the next call; may be null.
    [[nodiscard]] const TypeLayout* layoutOf(MPI_Datatype type) { return m_layouts.of(type); }
    /// MPI reuses the handles of freed types.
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
