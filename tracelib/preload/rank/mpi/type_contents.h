// Asks MPI how a datatype was constructed.
#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/call.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

namespace stopline::preload {

/// Owns zeroed working memory for one scope. data() is null if there is no memory.
class WorkArea {
  public:
    explicit WorkArea(std::size_t bytes)
        : m_bytes(bytes), m_data(bytes <= sizeof m_small ? m_small : static_cast<char*>(takePages(bytes))) {}
    ~WorkArea() {
        if (m_data != m_small && m_data != nullptr) {
            kernel(SYS_munmap, m_data, m_bytes);
        }
    }
    WorkArea(const WorkArea&) = delete;
    WorkArea& operator=(const WorkArea&) = delete;
    [[nodiscard]] char* data() const { return m_data; }

  private:
    alignas(8) char m_small[256] = {};
    std::size_t m_bytes;
    char* m_data;
};

struct TypeBounds {
    explicit TypeBounds(MPI_Datatype type) {
        MPI_Aint lower = 0;
        valid = STOPLINE_LOCAL_MPI(Type_size_x)(type, &size) == MPI_SUCCESS &&
                mpi.real.Type_get_extent(type, &lower, &extent) == MPI_SUCCESS &&
                mpi.real.Type_get_true_extent(type, &start, &span) == MPI_SUCCESS;
    }
    MPI_Count size = 0;
    MPI_Aint extent = 0;
    MPI_Aint start = 0;
    MPI_Aint span = 0;
    bool valid = false;
};

struct TypeEnvelope {
    explicit TypeEnvelope(MPI_Datatype type) {
        if (STOPLINE_LOCAL_MPI(Type_get_envelope)(type, &integers, &addresses, &types, &combiner) !=
            MPI_SUCCESS) {
            types = 0;
        }
    }
    int integers = 0;
    int addresses = 0;
    int types = 0; ///< It is 0 for a predefined type, and for one that a large-count constructor has made.
    int combiner = 0;
};

struct TypeContents {
    int combiner;
    MPI_Aint* addresses;
    MPI_Datatype* types;
    int* integers;
};

/// Returns `use(contents)` for a derived type, or false if MPI does not give them.
template <typename Use>
bool withTypeContents(MPI_Datatype type, const TypeEnvelope& envelope, Use use) {
    const WorkArea area(sizeof(MPI_Aint) * (static_cast<std::size_t>(envelope.integers) +
                                            static_cast<std::size_t>(envelope.addresses + envelope.types)));
    if (area.data() == nullptr) {
        return false;
    }
    auto* words = reinterpret_cast<MPI_Aint*>(area.data());
    const TypeContents contents{envelope.combiner, words,
                                reinterpret_cast<MPI_Datatype*>(words + envelope.addresses),
                                reinterpret_cast<int*>(words + envelope.addresses + envelope.types)};
    if (STOPLINE_LOCAL_MPI(Type_get_contents)(type, envelope.integers, envelope.addresses, envelope.types,
                                              contents.integers, contents.addresses,
                                              contents.types) != MPI_SUCCESS) {
        return false;
    }
    const bool done = use(contents);
    for (int i = 0; i < envelope.types; ++i) {
        if (TypeEnvelope(contents.types[i]).types != 0) {
            mpi.real.Type_free(&contents.types[i]);
        }
    }
    return done;
}

} // namespace stopline::preload
