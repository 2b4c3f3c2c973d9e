// Messages and their states as text.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

namespace stopline::replay {

/// "3->7 tag 5 4 KB".
[[nodiscard]] QString messageLabelText(const Message& message);
/// "sent, not received"; says so where what is missing may have been lost with the end of a recording.
[[nodiscard]] QString messageStateText(const Timeline& timeline, const Message& message);
/// What became of a message, seen from one of its calls: "matched with rank 3 event 812 (MPI_Recv)".
[[nodiscard]] QString messageStateText(const Timeline& timeline, const Message& message, CallRef seenFrom);
/// "raced: 3 other messages could have come". Of several races of one call: the most that one of them could
/// have got.
[[nodiscard]] QString raceText(std::uint32_t races, std::uint32_t alternatives);

} // namespace stopline::replay
