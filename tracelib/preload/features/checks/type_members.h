#pragma once

#include "tracelib/format/data/type_signature.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// Finds where the blocks of basic types lie in the first element of a datatype that has a struct in it.
class TypeMembers {
  public:
    struct Block {
        Word offset;
        trace::TypeSignature::Run run;
    };

    explicit TypeMembers(MPI_Datatype type) { add(type, 0, 1); }
    /// Returns some of the blocks, or none for a datatype without a struct.
    [[nodiscard]] std::span<const Block> blocks() const { return {m_blocks, m_hasStruct ? m_count : 0}; }

  private:
    void add(MPI_Datatype type, Word offset, int count);

    Block m_blocks[64] = {};
    std::size_t m_count = 0;
    bool m_hasStruct = false;
};

} // namespace stopline::preload
