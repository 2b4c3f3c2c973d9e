// These functions describe messages and their states as text.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

namespace stopline::replay {

/// Returns a label such as "3->7 tag 5 4 KB".
[[nodiscard]] QString messageLabelText(const Message& message);
/// Returns a text such as "sent, not received". The text also says if the missing half may have been lost
/// with the end of a recording.
[[nodiscard]] QString messageStateText(const Timeline& timeline, const Message& message);
/// Returns what became of a message, seen from one of its calls: "matched with rank 3 event 812 (MPI_Recv)".
[[nodiscard]] QString messageStateText(const Timeline& timeline, const Message& message, CallRef seenFrom);
/// Returns a text such as "raced: 3 other messages could have come". If a call has several races, the number
/// is the largest of any one of them.
[[nodiscard]] QString raceText(std::uint32_t races, std::uint32_t alternatives);

} // namespace stopline::replay
