// Calls and messages in words: box labels, tooltips, the text that assistive technology reads.
#pragma once

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/call_description.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/message_words.h"
#include "replay/model/timeline/timeline.h"
#include "viewer/model/state_shares.h"

#include <QFontMetrics>
#include <QString>

namespace stopline::viewer {

// Defined in replay/model/describe.
using replay::accessibleCallText;
using replay::callLines;
using replay::commText;
using replay::functionText;
using replay::messageLabelText;
using replay::messageStateText;
using replay::peerText;
using replay::raceText;
using replay::worldRank;

/// The longest that fits: "Send to 3, tag 5, 4 KB", "Send to 3", "Send"; empty if not even that does.
[[nodiscard]] QString boxLabelText(const replay::Timeline& timeline, replay::CallRef call,
                                   const QFontMetrics& metrics, int width);

[[nodiscard]] QString stateName(CallStyle state);
/// "outside MPI 60%, receive 40%"
[[nodiscard]] QString sharesText(const StateShares& shares);
/// A length on an axis: "3.20 ms", "12 events", "40 steps".
[[nodiscard]] QString lengthText(std::int64_t units, Axis axis);

} // namespace stopline::viewer
