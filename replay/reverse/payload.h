// Packed message data as values.
#pragma once

#include "tracelib/format/type_pattern.h"
#include "tracelib/format/types.h"

#include <QStringList>

#include <optional>

namespace stopline::replay {

[[nodiscard]] QString basicTypeName(trace::ValueType type);
[[nodiscard]] std::optional<trace::ValueType> basicTypeNamed(const QString& name);
/// `bytes` has the size of the type.
[[nodiscard]] QString basicValueText(trace::ValueType type, const char* bytes);

/// The data of one message, or of one side of a collective.
struct Payload {
    QString title; ///< "rank 3 to rank 2, tag 0"
    RankId rank{0};
    trace::TypePattern signature; ///< has fields
    quint64 size = 0;             ///< `bytes` is shorter if the message is very large
    QByteArray bytes;

    /// An element is one repetition of the signature.
    [[nodiscard]] qsizetype elements() const { return bytes.size() / signature.bytes(); }
    [[nodiscard]] QStringList element(qsizetype index) const;
    [[nodiscard]] QString typeText() const; ///< "double" or "{int32, 3 double}"
    /// The title with count and type, then the first values.
    [[nodiscard]] QStringList lines(qsizetype mostValues) const;
};

} // namespace stopline::replay
