#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::replay {

/// The first operation of one rank and source line that has made a NaN or an infinity.
struct NanOperation {
    OriginLink link; ///< It has no target.
    seek::Mark moment;
    quint64 depth = 0; ///< This many events have happened before it, in all ranks.
    bool visited = false;
};

/// The operations that a search for NaNs has found so far.
struct NanList {
    enum class Request : std::uint8_t {
        First, ///< Starts a new list, and skips the history before the first exception flag.
        Next,  ///< Takes the first operation that has not been visited, and searches further if necessary.
        All,   ///< Like First, but it replays the whole history.
    };

    QVector<NanOperation> operations; ///< They are in causal order.
    std::optional<qsizetype> current;
    bool complete = false; ///< The history has been searched to its end.
    Coverage coverage;
    QStringList notes;

    [[nodiscard]] QStringList lines() const;
};

} // namespace stopline::replay
