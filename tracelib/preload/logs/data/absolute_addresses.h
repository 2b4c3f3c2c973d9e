// Datatypes that are made of addresses, or of their differences from the buffer. The log has those of the
// live rank, and a replay may have its heap and its stack elsewhere.
#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/call.h"

#include <optional>
#include <span>

namespace stopline::preload {

/// Translates the logged displacements to those of this process. It is part of `dataLog`.
class AbsoluteAddresses {
  public:
    /// Call it when the program passes this address to MPI_Get_address.
    void noteAddress(Word address);
    /// Logs the displacements of a datatype's constructor if they may come from addresses. A replay learns
    /// how its own differ, and gives the call the logged ones.
    void exchange(LoggedCall& call);

    /// Returns the address of a logged block in this process. `start` is the call's buffer.
    [[nodiscard]] Word locate(Word start, std::int64_t offset) {
        return start + (m_count == 0 ? offset : translate(start, offset));
    }

  private:
    /// One displacement of a datatype for the buffer `start`, which is 0 for MPI_BOTTOM.
    struct Pair {
        Word start;
        Word live;
        Word own;

        [[nodiscard]] std::pair<Word, Word> key() const { return {start, live}; }
    };

    /// Returns the noted address from which all these displacements lead to noted addresses.
    std::optional<Word> originOf(std::span<const Word> displacements);
    Word translate(Word start, Word live);
    void learn(Pair pair);

    Pool<Pair, 16> m_pairs; ///< They are sorted by key. There are none while all displacements agree.
    std::size_t m_count = 0;
    Pool<Word, 16> m_noted; ///< This is the latest series of addresses, which a constructor ends.
    std::size_t m_notedCount = 0;
    bool m_seriesEnded = false;
};

} // namespace stopline::preload
