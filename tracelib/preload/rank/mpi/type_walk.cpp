#include "tracelib/preload/rank/mpi/type_walk.h"

#include "tracelib/preload/rank/mpi/type_contents.h"

namespace stopline::preload {

using trace::TypeSignature;

namespace {

/// Fortran's parameterised types go by the name of their combiner.
const char* basicNameOf(int combiner, const char* name) {
    if (combiner == MPI_COMBINER_F90_INTEGER) {
        return "MPI_COMBINER_F90_INTEGER";
    }
    if (combiner == MPI_COMBINER_F90_REAL) {
        return "MPI_COMBINER_F90_REAL";
    }
    if (combiner == MPI_COMBINER_F90_COMPLEX) {
        return "MPI_COMBINER_F90_COMPLEX";
    }
    return name;
}

TypeSignature basicSignature(MPI_Datatype type, int combiner) {
    char name[MPI_MAX_OBJECT_NAME] = {};
    int length = 0;
    STOPLINE_LOCAL_MPI(Type_get_name)(type, name, &length);
    const std::uint8_t index = trace::basicTypeIndex(basicNameOf(combiner, name));
    const auto bytes = std::uint8_t(index != 0 ? TypeBounds(type).size : 0);
    return {1, false, {bytes != 0 ? TypeSignature::Run{index, bytes, 1} : TypeSignature::Run{0, 1, 1}}};
}

/// Members that all have one signature only repeat it.
TypeSignature structSignature(const TypeContents& contents, int members) {
    const TypeSignature first = examineType(contents.types[0]).signature;
    TypeSignature whole;
    bool repeats = true;
    for (int i = 0; i < members && (repeats || !whole.truncated); ++i) {
        const MPI_Datatype type = contents.types[i];
        const TypeSignature member = type == contents.types[0] ? first : examineType(type).signature;
        repeats = repeats && member == first;
        whole.append(member, contents.integers[1 + i] * TypeBounds(type).size);
    }
    return repeats ? first : whole;
}

} // namespace

TypeFacts examineType(MPI_Datatype type) {
    const TypeEnvelope envelope(type);
    if (envelope.types == 0) {
        return {basicSignature(type, envelope.combiner), envelope.combiner != MPI_COMBINER_NAMED};
    }
    TypeFacts facts{{}, true};
    withTypeContents(type, envelope, [&](const TypeContents& contents) {
        if (contents.combiner == MPI_COMBINER_STRUCT) {
            facts.signature = structSignature(contents, envelope.types);
        } else {
            facts = examineType(contents.types[0]);
            facts.byteOffsets =
                facts.byteOffsets || (envelope.addresses > 0 && contents.combiner != MPI_COMBINER_RESIZED);
        }
        return true;
    });
    return facts;
}

} // namespace stopline::preload
