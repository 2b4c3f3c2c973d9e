#include "tracelib/preload/rank/mpi/neighbors.h"

#include "tracelib/preload/rank/mpi/call.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

namespace stopline::preload {

Neighbors::Neighbors(MPI_Comm comm) {
    int self = 0;
    if (mpi.real.Topo_test(comm, &m_topology) != MPI_SUCCESS ||
        mpi.real.Comm_rank(comm, &self) != MPI_SUCCESS) {
        return;
    }
    count(comm, self);
    if (const int total = m_sources.count + (isCartesian() ? 0 : m_destinations.count);
        total > 0 && total <= kMostListed) {
        list(comm, self);
        m_listed = std::size_t(total);
        m_sources.ranks = listed().first(std::size_t(m_sources.count));
        m_destinations.ranks = listed().last(std::size_t(m_destinations.count));
    }
}

void Neighbors::count(MPI_Comm comm, int self) {
    if (m_topology == MPI_CART) {
        mpi.real.Cartdim_get(comm, &m_sources.count);
        m_destinations.count = m_sources.count *= 2;
    } else if (m_topology == MPI_GRAPH) {
        mpi.real.Graph_neighbors_count(comm, self, &m_sources.count);
        m_destinations.count = m_sources.count;
    } else if (m_topology == MPI_DIST_GRAPH) {
        int weighted = 0;
        mpi.real.Dist_graph_neighbors_count(comm, &m_sources.count, &m_destinations.count, &weighted);
    }
}

void Neighbors::list(MPI_Comm comm, int self) {
    const int sources = m_sources.count;
    if (m_topology == MPI_CART) {
        for (int i = 0; i < sources; i += 2) {
            STOPLINE_LOCAL_MPI(Cart_shift)(comm, i / 2, 1, &m_ranks[i], &m_ranks[i + 1]);
        }
    } else if (m_topology == MPI_GRAPH) {
        STOPLINE_LOCAL_MPI(Graph_neighbors)(comm, self, sources, m_ranks);
        std::copy_n(m_ranks, sources, m_ranks + sources);
    } else {
        int weights[kMostListed];
        STOPLINE_LOCAL_MPI(Dist_graph_neighbors)
        (comm, sources, m_ranks, weights, m_destinations.count, m_ranks + sources, weights + sources);
    }
}

} // namespace stopline::preload
