// Datatypes that are made of addresses, for use with MPI_BOTTOM. The log has the addresses of the live rank,
// and a replay may have its heap and its stack elsewhere.
#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

class AbsoluteAddresses {
  public:
    /// Logs the displacements of a datatype's constructor if they are addresses. A replay learns how its own
    /// differ, and gives the call the logged ones.
    void exchange(LoggedCall& call);

    /// The address of a logged block in this process. `start` is the call's buffer.
    [[nodiscard]] Word locate(Word start, std::int64_t offset) {
        return start != 0 || m_count == 0 ? start + offset : translate(offset);
    }

  private:
    struct Pair {
        Word live;
        Word own;
    };

    Word translate(Word live);
    void learn(Pair pair);

    Pool<Pair, 16> m_pairs; ///< sorted by `live`; empty while all addresses agree
    std::size_t m_count = 0;
};

} // namespace stopline::preload
