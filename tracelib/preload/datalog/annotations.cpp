#include "tracelib/preload/datalog/annotations.h"

#include "tracelib/preload/datalog/datatypes.h"
#include "tracelib/preload/datalog/type_contents.h"
#include "tracelib/preload/rank.h"

#include <cstring>

namespace stopline::preload {

using trace::TypePattern;
using trace::ValueType;

namespace {

TypePattern predefinedSignature(MPI_Datatype type, std::int64_t size) {
    char name[MPI_MAX_OBJECT_NAME] = {};
    int length = 0;
    STOPLINE_LOCAL_MPI(Type_get_name)(type, name, &length);
    const auto has = [&name](const char* part) { return std::strstr(name, part) != nullptr; };
    const bool withIndex = has("T_INT") || has("E_INT") || has("MPI_LONG_INT"); // the pairs of MPI_MINLOC
    const unsigned values = has("COMPLEX") || has("MPI_2") ? 2 : 1;
    const std::int64_t bytes = (size - (withIndex ? 4 : 0)) / values;
    ValueType basic = trace::integerType(bytes, !has("UNSIGNED") && !has("UINT"));
    if (has("LONG_DOUBLE")) {
        basic = ValueType::LongDouble;
    } else if (has("FLOAT") || has("DOUBLE") || has("REAL") || has("COMPLEX")) {
        basic = bytes == 4 ? ValueType::Float : ValueType::Double;
    } else if (has("MPI_CHAR")) {
        basic = ValueType::Char;
    } else if (has("BYTE") || has("PACKED") || !has("MPI_")) {
        basic = ValueType::Byte;
    }
    TypePattern signature = TypePattern::of(basic, values);
    if (withIndex) {
        signature.append(ValueType::Int32, 1);
    }
    return signature.bytes() == size ? signature : TypePattern();
}

} // namespace

trace::TypePattern basicTypesOf(MPI_Datatype type) {
    if (TypeEnvelope(type).types == 0) {
        return predefinedSignature(type, TypeBounds(type).size);
    }
    trace::TypePattern whole;
    const bool known = withTypeContents(type, TypeEnvelope(type), [&whole](const auto& contents) {
        const int members = contents.combiner == MPI_COMBINER_STRUCT ? contents.integers[0] : 1;
        const trace::TypePattern first = basicTypesOf(contents.types[0]);
        if (std::all_of(contents.types + 1, contents.types + members,
                        [first](MPI_Datatype one) { return basicTypesOf(one).word == first.word; })) {
            whole = first;
            return true;
        }
        bool fits = true;
        for (int i = 0; fits && i < members; ++i) {
            const trace::TypePattern part = basicTypesOf(contents.types[i]);
            for (MPI_Count left = contents.integers[1 + i] * TypeBounds(contents.types[i]).size;
                 fits && left > 0; left -= part.bytes()) {
                fits = part.fields() > 0;
                for (unsigned field = 0; fits && field < part.fields(); ++field) {
                    fits = whole.append(part.type(field), part.count(field));
                }
            }
        }
        return fits;
    });
    return known ? whole : trace::TypePattern();
}

void annotatePacking(const LoggedCall& call, EffectList& effects) {
    const bool native = call.has(Role::Comm) && call.words[1] > 0;
    if (const TypeLayout* layout =
            native ? typeLayouts.of(call.get<MPI_Datatype>(Role::SendType)) : nullptr) {
        const trace::Payload payload{0, layout->signature.word, layout->extent};
        effects.add(EffectKind::Packed, 0, layout->start,
                    static_cast<std::uint64_t>(call.words[1] * layout->size),
                    static_cast<std::uint32_t>(layout->runs.size()));
        effects.append(&payload, sizeof payload);
        effects.append(layout->runs.data(), layout->runs.size_bytes());
    }
}

void annotateNeighbors(const LoggedCall& call, EffectList& effects) {
    constexpr int kMostNeighbors = 256; // sources and destinations together
    int ranks[kMostNeighbors];
    int weights[kMostNeighbors];
    const auto comm = call.get<MPI_Comm>(Role::Comm);
    int topology = MPI_UNDEFINED;
    int sources = 0;
    int destinations = 0;
    real.Topo_test(comm, &topology);
    if (topology == MPI_CART) {
        real.Cartdim_get(comm, &sources);
        sources = std::min(2 * sources, kMostNeighbors);
        for (int i = 0; i < sources; i += 2) {
            STOPLINE_LOCAL_MPI(Cart_shift)(comm, i / 2, 1, &ranks[i], &ranks[i + 1]);
        }
    } else if (topology == MPI_GRAPH) {
        int self = 0;
        real.Comm_rank(comm, &self);
        real.Graph_neighbors_count(comm, self, &sources);
        if (2 * sources > kMostNeighbors) {
            return;
        }
        STOPLINE_LOCAL_MPI(Graph_neighbors)(comm, self, sources, ranks);
        std::copy_n(ranks, destinations = sources, ranks + sources);
    } else {
        int weighted = 0;
        real.Dist_graph_neighbors_count(comm, &sources, &destinations, &weighted);
        if (sources + destinations > kMostNeighbors) {
            return;
        }
        STOPLINE_LOCAL_MPI(Dist_graph_neighbors)
        (comm, sources, ranks, weights, destinations, ranks + sources, weights + sources);
    }
    const std::size_t bytes = sizeof(int) * static_cast<std::size_t>(sources + destinations);
    effects.add(EffectKind::Neighbors, topology == MPI_CART ? 1 : 0, sources, bytes);
    effects.append(ranks, bytes);
}

} // namespace stopline::preload
