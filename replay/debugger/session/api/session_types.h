// Plain values that the session and its parts exchange with the window and scripts.
#pragma once

#include "gdbmi/base/tasks/callback_task.h"
#include "replay/debugger/job/frames/frame_id.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/breakpoint_spec.h"
#include "replay/model/timeline/timeline.h"

#include <QString>
#include <QVector>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace stopline::replay {

/// Most events of all ranks together that are shown, if nothing else is said: about 3 GB.
inline constexpr quint64 kDefaultHistoryEvents = 500'000'000;

/// Whom run control acts on: all ranks, one, or a chosen few.
struct Focus {
    std::optional<RankId> rank; ///< the one it is on; nullopt: all ranks, or those of `group`
    QVector<RankId> group = {}; ///< two or more, ascending, while it is on a chosen few; else empty
    /// On these, in any order; on all when there are none.
    [[nodiscard]] static Focus of(QVector<RankId> ranks) {
        std::sort(ranks.begin(), ranks.end());
        ranks.erase(std::unique(ranks.begin(), ranks.end()), ranks.end());
        Focus focus;
        if (ranks.size() == 1) {
            focus.rank = ranks.first();
        } else {
            focus.group = std::move(ranks);
        }
        return focus;
    }
    [[nodiscard]] bool all() const { return !rank && group.isEmpty(); }
    [[nodiscard]] bool contains(RankId one) const {
        return rank ? *rank == one : group.isEmpty() || group.contains(one);
    }
    friend bool operator==(const Focus&, const Focus&) = default;
};

/// A command of the control history.
struct HistoryEntry {
    Verb verb = Verb::Run;
    Focus focus;
    Cut before;   ///< event 0 everywhere: not started
    Cut after;    ///< filled in at the next stop or command
    QString note; ///< for the user, e.g. where undo ended up if not exactly there
};

struct UserBreakpoint : BreakpointSpec {
    int id = 0;
    bool enabled = true;
    std::optional<RankId> onlyRank; ///< set if `ranks` has one member
    // From gdb, the first rank that has it:
    QString file;
    int line = 0;
    bool pending = true;
    QString refused; ///< why the gdb of a rank will not have it; empty: none has refused it
    int hits = 0;    ///< sum over ranks, continuing over re-executions
};

enum class Severity { Info, Warning, Error };

/// The first difference between a re-execution and the recording.
struct Departure {
    RankId rank{0};
    EventIndex event{0};
    QString recorded; ///< call as recorded
    QString executed; ///< call as executed
    SourceLocation where;
    QString memory; ///< "the heap is not where it was: …"; empty where no buffer is known to be elsewhere
    /// `memory` as the last part of a sentence: "; the heap …", or empty.
    [[nodiscard]] QString memoryPart() const {
        return memory.isEmpty() ? QString() : QStringLiteral("; ") + memory;
    }
};

/// Line that the user sees and can go to.
enum class Frontier { Past, Future };

/// How far the present execution has been compared with the recording.
struct ReplayComparison {
    bool again = false;           ///< it is not the first of this recording
    bool equal = true;            ///< as far as it has been compared
    QVector<EventIndex> compared; ///< last event found equal, by rank; empty before there are ranks
    QVector<RankId> live;         ///< have gone on behind the end of the recording
    /// By rank, the last event up to which the sent data is known to be equal too. Empty without
    /// --check-data.
    QVector<EventIndex> comparedData;
};

/// A message of which one half has been made and not the other.
struct OpenMessage {
    Message message;  ///< without the halves that this execution has not made
    bool made = true; ///< false: open in the recording, and this execution has made neither half again
    QString held{}; ///< "held for the message from rank 2, event 7": of a receive that was chosen to get it;
                    ///< else empty
    QString gone{}; ///< "rank 1 killed by SIGKILL (Killed)": where the missing half would be of a rank that
                    ///< has ended; else empty
    friend bool operator==(const OpenMessage&, const OpenMessage&) = default;
};

/// Numbered stops of the job so far, for the diagram: places and reasons by rank.
struct StopSummary {
    int number = 0;
    Cut places;
    QVector<StopWhy> why; ///< None: was not stopped by this stop
};

struct ExecutionSummary {
    int number = 1; ///< in the order in which they were made
    int from = 0;   ///< number of the one with which it shares its beginning; 0: none
    QString text;   ///< by what it differs from the one that it was made of; empty for the first
    quint64 events = 0;
    bool shown = true;
    QString outcome{}; ///< how it ended, or what its ranks do: "rank 0 exited with code 1", "still running"
};

/// Where a rank is not the same in two executions.
struct ExecutionDifference {
    RankId rank{0};
    EventIndex same{0}; ///< last event that is the same
    QString first;      ///< what follows in the one; empty: it ends there
    QString second;     ///< in the other
};

/// Why ranks cannot resume, worded for one rank and for several; %1 names them. Empty if they can.
using Refusal = std::pair<QString, QString>;

} // namespace stopline::replay
