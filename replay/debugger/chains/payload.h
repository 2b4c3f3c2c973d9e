// Packed message data as values.
#pragma once

#include "tracelib/format/data/type_signature.h"
#include "tracelib/format/data/value_type.h"
#include "tracelib/format/types.h"

#include <QStringList>

#include <optional>
#include <vector>

namespace stopline::replay {

[[nodiscard]] QString basicTypeName(trace::ValueType type);
[[nodiscard]] std::optional<trace::ValueType> basicTypeNamed(const QString& name);
/// `bytes` has the size of the type.
[[nodiscard]] QString basicValueText(trace::ValueType type, const char* bytes);

/// Consecutive values of one representation.
struct ValueField {
    trace::ValueType type;
    quint64 count = 1;
    friend bool operator==(const ValueField&, const ValueField&) = default;
};
/// How one repetition of a signature is shown. It is a single byte if the types are unknown.
[[nodiscard]] std::vector<ValueField> valueFieldsOf(const trace::TypeSignature& signature);

/// The data of one message, or of one side of a collective.
struct Payload {
    QString title; ///< An example is "rank 3 to rank 2, tag 0".
    RankId rank{0};
    std::vector<ValueField> fields; ///< There is at least one.
    quint64 size = 0;               ///< If the message is very large, `bytes` is shorter than this.
    QByteArray bytes;

    /// An element is one repetition of the fields.
    [[nodiscard]] qsizetype elementBytes() const;
    [[nodiscard]] qsizetype elements() const { return bytes.size() / elementBytes(); }
    [[nodiscard]] QStringList element(qsizetype index) const;
    [[nodiscard]] QString typeText() const; ///< "double" or "{int32, 3 double}"
    /// The title with count and type, then the first values.
    [[nodiscard]] QStringList lines(qsizetype mostValues) const;
};

} // namespace stopline::replay
