// The contents of messages. The sender's replay supplies them, so no rank moves.
#pragma once

#include "replay/debugger/chains/payload.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/array_data.h"

namespace stopline::replay {

struct PayloadRequest {
    CallRef call;
    std::optional<trace::ValueType> as = {}; ///< If it is set, it replaces the datatype.

    /// Reads "RANK EVENT [as TYPE]".
    [[nodiscard]] static Result<PayloadRequest> parse(const Timeline& timeline, const QString& text);
};

[[nodiscard]] bool movesData(const Timeline& timeline, CallRef call);
/// The messages that the call sends, posts or completes, or both sides of its collective.
Task<QVector<Payload>> readPayloads(Uses<RecordingApi, SearchApi> session, PayloadRequest request);
/// Converts a payload for the array viewer. A structure becomes a row of doubles.
[[nodiscard]] std::shared_ptr<const ArrayData> payloadArray(const Payload& payload);

} // namespace stopline::replay
