#pragma once

#include "tracelib/preload/checks/reporter.h"
#include "tracelib/preload/datalog/datatypes.h"
#include "tracelib/preload/datalog/type_walk.h"

namespace stopline::preload {

/// Knows the datatypes that the program uses, and which of them it has yet to free.
class TypeCatalog {
  public:
    [[nodiscard]] const TypeFacts& factsOf(MPI_Datatype type);
    /// Valid until the next call; may be null.
    [[nodiscard]] const TypeLayout* layoutOf(MPI_Datatype type) { return m_layouts.of(type); }
    void onCommit(MPI_Datatype type, const CallMark& call);
    void onFree(MPI_Datatype type);
    void reportLeaks();

  private:
    struct Cached {
        std::uint64_t generation;
        TypeFacts facts;
    };
    struct Committed {
        MPI_Datatype type;
        CallMark call;
    };
    static constexpr std::size_t kMostCommitted = 4096;

    TypeLayouts m_layouts;
    RecentValues<Cached, 128> m_facts;
    std::uint64_t m_generation = 1; ///< MPI reuses the handles of freed types
    Pool<Committed, 64> m_committed;
    std::size_t m_committedCount = 0;
};

} // namespace stopline::preload
