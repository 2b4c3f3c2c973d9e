// The history of a value, as the user sees it.
#pragma once

#include "replay/job/rank_process.h"
#include "replay/reverse/message_route.h"

#include <QJsonValue>

namespace stopline::replay {

/// A number or pointer in memory.
struct Scalar {
    QString expression;
    QString kind; ///< real, complex, signed, unsigned or pointer
    seek::Cell cell;

    /// From the helpers of stopline_origin.py.
    [[nodiscard]] static Scalar fromJson(const QJsonValue& json);
    /// Shows bytes as a value of this type.
    [[nodiscard]] QString format(const std::string& bytes) const;
    [[nodiscard]] QString text() const { return format(cell.bytes); }
};

struct OriginLink {
    RankId rank{0};
    EventIndex event{0};
    SourceLocation location;
    QString value;
    QString what;                      ///< "sent by MPI_Send"
    std::optional<Target> target = {}; ///< nothing if the exact place is unknown

    [[nodiscard]] static OriginLink from(RankId rank, const seek::Link& link, const Scalar& scalar);
};

/// A value that the last link was computed from: an operand, or a contribution to a reduction.
struct OriginChoice {
    RankId rank{0};
    Scalar scalar;
    seek::Query query;
    bool isIndex = false;
};

struct OriginChain {
    QVector<OriginLink> links; ///< backwards in time
    QVector<OriginChoice> choices;
    QStringList notes;    ///< why the chain may be inexact, or why it has no choices
    qsizetype newest = 0; ///< the first link of the latest search

    /// The first choice that is NaN or infinite, or else the only one that has the last link's value or is no
    /// subscript.
    [[nodiscard]] std::optional<qsizetype> likelyChoice() const;
    [[nodiscard]] QStringList lines(qsizetype first) const;
};

} // namespace stopline::replay
