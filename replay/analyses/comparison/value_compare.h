// Compares packed data value by value.
#pragma once

#include "replay/analyses/comparison/operation.h"
#include "replay/analyses/comparison/options.h"
#include "replay/analyses/comparison/run_source.h"
#include "replay/debugger/chains/payload.h"

#include <functional>

namespace stopline::compare {

/// Delivered data: the concatenation of some blocks of a content stream.
struct Contents {
    RankSource& source;
    const std::vector<Block>& blocks;
};

/// A value that differs.
struct ValuePair {
    std::uint64_t offset = 0; ///< The offset is in bytes.
    trace::ValueType type = trace::ValueType::Byte;
    bool guessed = false; ///< It is true if the datatype only says "bytes".
    std::string good = {};
    std::string bad = {};

    [[nodiscard]] bool isReal() const { return type >= trace::ValueType::Float; }
    /// These two are meaningful for real numbers. A NaN or an infinity is infinitely far from other values.
    [[nodiscard]] double distance() const;
    [[nodiscard]] double goodMagnitude() const;
    [[nodiscard]] bool within(const Tolerance& tolerance) const;
};

/// Visits the values whose bytes differ, in the bytes that both have. The padding of a long double does not
/// count, nor does the sign of a zero or the payload of a NaN. `tick` is called for each megabyte.
void forEachDifferingValue(const Contents& good, const Contents& bad,
                           const std::vector<replay::ValueField>& fields,
                           const std::function<void(const ValuePair&)>& visit,
                           const std::function<void()>& tick);

/// Returns true if the datatype says only "bytes" or "characters", so the types of the values are guessed.
[[nodiscard]] inline bool isRaw(const std::vector<replay::ValueField>& fields) {
    return fields.size() == 1 && fields.front().type <= trace::ValueType::Char;
}
[[nodiscard]] std::uint64_t elementBytes(const std::vector<replay::ValueField>& fields);

} // namespace stopline::compare
