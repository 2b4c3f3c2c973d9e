// How ranks, places, locations and messages are written, in the window and in batch output alike.
#pragma once

#include "replay/model/describe/call_words.h"
#include "replay/model/describe/message_words.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/model/describe/words.h"

#include <QString>
#include <QVector>

#include <optional>

namespace stopline::app {

// Defined in replay/model/describe.
using replay::hasCall;
using replay::messageStateText;
using replay::placeText;

/// Reads "3", "0-3,7", "0-14/2" or "0..3"; sorted, without duplicates. Nothing when malformed or a range has more than
/// 1,048,576 ranks.
[[nodiscard]] std::optional<QVector<int>> parseRankSet(const QString& text);

/// A function's own name where there is little room: "worker" of Fortran's "tasks::worker" (module and procedure) and of
/// C++'s "grid<double>::worker(int)". Names without a prefix come back as they are.
[[nodiscard]] QString shortFunction(const QString& name);
[[nodiscard]] QString focusText(const replay::Focus& focus); ///< "all", "rank 3" or "ranks 0,3"
[[nodiscard]] QVector<int> rankNumbers(const QVector<RankId>& ranks);
/// "solver.c:118"; "libsolver.so, no line" where no more is known; empty where nothing is. `fullPath`: the path as known.
[[nodiscard]] QString locationText(const replay::SourceLocation& location, bool fullPath = false);
/// Where a rank is now; "not started" of one that has no process.
[[nodiscard]] QString placeText(const replay::Timeline& timeline, const replay::RankView& view);
/// The last try of a poll has failed, and the rank is back in the program. The poll's call has no end event yet.
[[nodiscard]] bool isBetweenTries(const replay::Timeline& timeline, const replay::RankView& view);
/// "stopped by a signal: SIGSEGV, Segmentation fault": state and, where it adds something, the detail.
[[nodiscard]] QString fullStateText(const replay::RankView& view);
[[nodiscard]] QString eventCountText(EventIndex event); ///< "12,345", in the language of the system
/// "950", "12.3k", "1.27M": rounded to at most this many digits where that is possible.
[[nodiscard]] QString shortCountText(std::uint64_t count, int digits = 3);
/// As fullStateText; of a rank that runs: "in MPI_Recv", "running, before MPI_Init".
[[nodiscard]] QString liveStateText(const replay::RankView& view);
/// The state of a message; of a receive that a choice holds for another message: for which.
[[nodiscard]] QString messageStateText(replay::Uses<replay::RecordingApi, replay::MessageApi> session, const replay::Message& message);
/// One open message on one line: ends, tag, size, communicator state and what is missing.
[[nodiscard]] QString openMessageText(replay::Uses<replay::RecordingApi> session, const replay::Message& message);
/// "rank 2 event 14 MPI_Recv at ring.c:31"
[[nodiscard]] QString callPlaceText(replay::Uses<replay::RecordingApi> session, replay::CallRef call);
[[nodiscard]] QString severityText(replay::Severity severity); ///< "info", "warning", "error"

} // namespace stopline::app
