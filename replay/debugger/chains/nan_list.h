#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::replay {

/// The first operation of one rank and source line that has made a NaN or an infinity.
struct NanOperation {
    OriginLink link; ///< without a target
    seek::Mark moment;
    quint64 depth = 0; ///< the number of events that happened before it, in all ranks
    bool visited = false;
};

struct NanList {
    enum class Request : std::uint8_t {
        First, ///< starts a new list, and skips the history before the first exception flag
        Next,  ///< the first operation that has not been visited; searches further if necessary
        All,   ///< as First, but replays the whole history
    };

    QVector<NanOperation> operations; ///< in causal order
    std::optional<qsizetype> current;
    bool complete = false; ///< the history has been searched to its end
    Coverage coverage;
    QStringList notes;

    [[nodiscard]] QStringList lines() const;
};

} // namespace stopline::replay
