#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/protocol/search_requests.h"

#include <deque>

namespace stopline::replay {

/// The lines that the job has printed, with the queries of `goto-output` for them.
class OutputLog : public Interface {
  public:
    struct Printed {
        RankId rank;
        int stream;
        EventIndex seenAt; ///< This is roughly the rank's event when the line arrived.
        QByteArray text;
    };

    struct Source {
        RankId rank;
        seek::OutputRequest query;
    };

    /// The lines that are still kept.
    [[nodiscard]] virtual const std::deque<Printed>& lines() const = 0;
    [[nodiscard]] virtual qint64 droppedLines() const = 0;
    [[nodiscard]] virtual QByteArray unfinishedLine(RankId rank, int stream) const = 0;
    /// Returns the query for the statement that printed one of lines().
    [[nodiscard]] virtual Result<seek::OutputRequest> queryFor(std::size_t index) const = 0;
    /// Like queryFor(), but it also finds the rank, as a step of a search. A flight recording has the output
    /// of all ranks as one text, so replays must find the rank that prints the line.
    virtual Task<Source> sourceOf(std::size_t index) const = 0;
};

} // namespace stopline::replay
