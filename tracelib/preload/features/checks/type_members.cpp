#include "tracelib/preload/features/checks/type_members.h"

#include "tracelib/preload/rank/mpi/type_contents.h"
#include "tracelib/preload/rank/mpi/type_walk.h"

namespace stopline::preload {

void TypeMembers::add(MPI_Datatype type, Word offset, int count) {
    if (count <= 0 || m_count == std::size(m_blocks)) {
        return;
    }
    const TypeEnvelope envelope(type);
    if (envelope.types == 0) {
        m_blocks[m_count] = {offset, examineType(type).signature.runs[0]};
        m_blocks[m_count++].run.count = std::uint32_t(count);
        return;
    }
    withTypeContents(type, envelope, [&](const TypeContents& contents) {
        const int* const numbers = contents.integers;
        const int kind = contents.combiner;
        const MPI_Datatype inner = contents.types[0];
        if (kind == MPI_COMBINER_STRUCT) {
            m_hasStruct = true;
            for (int i = 0; i < envelope.types; ++i) {
                add(contents.types[i], offset + contents.addresses[i], numbers[1 + i]);
            }
        } else if (kind == MPI_COMBINER_DUP || kind == MPI_COMBINER_RESIZED) {
            add(inner, offset, 1);
        } else if (kind == MPI_COMBINER_CONTIGUOUS) {
            add(inner, offset, numbers[0]);
        } else if ((kind == MPI_COMBINER_VECTOR || kind == MPI_COMBINER_HVECTOR) && numbers[0] > 0) {
            add(inner, offset, numbers[1]);
        } else if ((kind == MPI_COMBINER_INDEXED || kind == MPI_COMBINER_INDEXED_BLOCK) && numbers[0] > 0) {
            const int first = numbers[kind == MPI_COMBINER_INDEXED ? 1 + numbers[0] : 2];
            add(inner, offset + first * TypeBounds(inner).extent, numbers[1]);
        }
        return true;
    });
}

} // namespace stopline::preload
