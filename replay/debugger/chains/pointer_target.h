#pragma once

#include "replay/protocol/block_protocol.h"
#include "tracelib/format/types.h"

#include <QStringList>

namespace stopline::replay {

/// The memory to which a pointer leads in one rank.
struct PointerTarget {
    RankId rank{0};
    QString expression;
    quint64 address = 0;
    seek::BlockFacts facts = {};
    quint64 event = 0; ///< This is the last event before the allocation, or the first of the history.
    std::vector<std::uint64_t> allocation = {}; ///< These are return addresses, innermost first.
    QStringList notes = {};

    /// "p = 0x5555a0 is at byte 16 of a heap block of 80 bytes".
    [[nodiscard]] QString summary() const;
    /// The headings of the two call stacks.
    [[nodiscard]] QString allocationText() const;
    [[nodiscard]] QString releaseText() const;
};

} // namespace stopline::replay
