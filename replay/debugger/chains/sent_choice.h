#pragma once

#include "replay/debugger/chains/origin_chain.h"

namespace stopline::replay {

/// Makes the choice that asks for the origin of an element of a message.
[[nodiscard]] inline OriginChoice choiceOfSent(const Sender& sender, const Scalar& scalar) {
    seek::OriginRequest query{seek::OriginRequest::Kind::SentOrigin};
    query.sent = sender.element;
    query.cell = scalar.cell;
    return {sender.rank, scalar, query};
}

} // namespace stopline::replay
