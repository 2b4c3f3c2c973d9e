#pragma once

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

/// Remembers the sizes of predefined datatypes. MPI is asked about a derived one each time, because its
/// handle can come to stand for another type. The process has one instance, `typeSizes`, which any thread may
/// use.
class TypeSizes {
  public:
    /// Returns 0 if MPI rejects the handle.
    [[gnu::always_inline]] std::uint64_t of(MPI_Datatype type) {
        const std::uint64_t size = m_predefined.get(mixKey(0, static_cast<std::intptr_t>(keyOf(type))),
                                                    [type] { return ofPredefined(type); });
        return size != 0 ? size : ask(type);
    }

  private:
    /// Returns 0 for a derived type.
    static std::uint64_t ofPredefined(MPI_Datatype type);
    static std::uint64_t ask(MPI_Datatype type);

    Memo<64> m_predefined;
};
extern TypeSizes typeSizes;

} // namespace stopline::preload
