#pragma once

#include "replay/analyses/comparison/report.h"

namespace stopline::compare {

/// An operation that a rank of the bad run has started, and its counterpart in the good run.
struct StartedPair {
    RankId rank{0};
    Operation bad;
    std::optional<Operation> good;
    std::uint64_t time = 0;   ///< The rank's Lamport time.
    bool independent = false; ///< It is true if the rank had received no differing data.

    [[nodiscard]] bool ignored() const { return bad.ignored() || (good && good->ignored()); }
    /// Returns true if the hashes of both are known, and differ.
    [[nodiscard]] bool sendsOtherData() const {
        return good && !bad.blocks.empty() && !good->blocks.empty() && !sameData(bad.blocks, good->blocks);
    }
    /// Returns a difference of this kind at this call. Its origin is the byte at `offset`.
    [[nodiscard]] Difference difference(Difference::Kind kind, std::uint64_t offset = 0) const {
        Difference result{kind, time, CallSpot::of(rank, bad.call)};
        result.callText = operationText(bad);
        result.bytes = result.goodBytes = bad.bytes;
        result.fields = fields();
        result.senders = {{rank, {bad.call.event, offset, 0, 0, 0, bad.edge}}};
        result.independent = independent;
        if (good) {
            result.good = CallSpot::of(rank, good->call);
            result.goodText = operationText(*good);
            result.goodBytes = good->bytes;
        }
        return result;
    }
    [[nodiscard]] std::vector<replay::ValueField> fields() const {
        return replay::valueFieldsOf(bad.signature.length != 0 || !good ? bad.signature : good->signature);
    }
};

} // namespace stopline::compare
