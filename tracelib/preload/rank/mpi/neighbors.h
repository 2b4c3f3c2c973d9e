#pragma once

#include "tracelib/preload/rank/mpi/dialect.h"

#include <algorithm>
#include <span>

namespace stopline::preload {

/// The peers of this rank in a neighbourhood collective, in the order of the buffers' blocks. It asks MPI at
/// its construction, and points into itself, so it cannot be copied.
class Neighbors {
  public:
    struct Side {
        int count = 0;
        std::span<const int> ranks; ///< It is empty if there are too many to list.

        /// MPI neither reads nor writes the block of MPI_PROC_NULL.
        [[nodiscard]] bool has(int block) const {
            return ranks.empty() || ranks[std::size_t(block)] != MPI_PROC_NULL;
        }
        [[nodiscard]] int present() const { return count - int(std::ranges::count(ranks, MPI_PROC_NULL)); }
    };

    /// Both sides are empty without a topology.
    explicit Neighbors(MPI_Comm comm);
    Neighbors(const Neighbors&) = delete;
    Neighbors& operator=(const Neighbors&) = delete;

    [[nodiscard]] const Side& sources() const { return m_sources; }
    [[nodiscard]] const Side& destinations() const { return m_destinations; }
    [[nodiscard]] bool isCartesian() const { return m_topology == MPI_CART; }
    /// Returns the sources, and then the destinations of a graph.
    [[nodiscard]] std::span<const int> listed() const { return {m_ranks, m_listed}; }
    [[nodiscard]] bool anyAbsent() const { return std::ranges::count(listed(), MPI_PROC_NULL) != 0; }

  private:
    static constexpr int kMostListed = 256;

    void count(MPI_Comm comm, int self);
    void list(MPI_Comm comm, int self);

    int m_topology = MPI_UNDEFINED;
    Side m_sources;
    Side m_destinations;
    std::size_t m_listed = 0;
    int m_ranks[kMostListed];
};

} // namespace stopline::preload
