#pragma once

#include <iostream>
#include <mpi.h>
#include <vector>

#define REQUIRE(condition, message) ((condition) ? void() : model::Team::fatal(message, __FILE__, __LINE__))

namespace model {

using Field = std::vector<double>;

class Team {
  public:
    Team(int& argc, char**& argv) {
        int provided = 0;
        MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
        MPI_Comm_dup(MPI_COMM_WORLD, &m_all); // HARMLESS: never freed
        MPI_Comm_rank(m_all, &m_rank);
        MPI_Comm_size(m_all, &m_size);
    }
    ~Team() { MPI_Finalize(); }

    static void fatal(const char* message, const char* file, int line) {
        std::cerr << "ERROR: " << message << " (" << file << ':' << line << ")\n";
        MPI_Abort(MPI_COMM_WORLD, 3);
    }

    int rank() const { return m_rank; }
    int size() const { return m_size; }
    void broadcast(double* values, int count, int root) const {
        MPI_Bcast(values, count, MPI_DOUBLE, root, m_all);
    }

    double sum(double value) const {
        MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_DOUBLE, MPI_SUM, m_all);
        return value;
    }

    void exchangeGhosts(Field& field) const {
        const int left = m_rank > 0 ? m_rank - 1 : MPI_PROC_NULL;
        const int right = m_rank + 1 < m_size ? m_rank + 1 : MPI_PROC_NULL;
        MPI_Request requests[4];
        MPI_Irecv(&field.front(), 1, MPI_DOUBLE, left, 0, m_all, &requests[0]);
        MPI_Irecv(&field.back(), 1, MPI_DOUBLE, right, 0, m_all, &requests[1]);
        MPI_Isend(&field[1], 1, MPI_DOUBLE, left, 0, m_all, &requests[2]);
        MPI_Isend(&field[field.size() - 2], 1, MPI_DOUBLE, right, 0, m_all, &requests[3]);
        MPI_Status statuses[4];
        MPI_Waitall(4, requests, statuses);
    }

  private:
    MPI_Comm m_all = MPI_COMM_NULL;
    int m_rank = 0;
    int m_size = 0;
};

} // namespace model
