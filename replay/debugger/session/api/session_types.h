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

/// The default limit on the shown events of all ranks together. They take about 3 GB.
inline constexpr quint64 kDefaultHistoryEvents = 500'000'000;

/// The ranks that run control acts on: all ranks, one, or a group.
struct Focus {
    std::optional<RankId> rank; ///< Without a rank, the focus is on `group`, or else on all ranks.
    QVector<RankId> group = {}; ///< It has two or more ranks in ascending order, or is empty.
    /// The ranks may be in any order. An empty list means all ranks.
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
        return rank ? *rank == one : group.isEmpty() || std::binary_search(group.begin(), group.end(), one);
    }
    friend bool operator==(const Focus&, const Focus&) = default;
};

/// A command of the control history.
struct HistoryEntry {
    Verb verb = Verb::Run;
    Focus focus;
    Cut before;   ///< Event 0 in every rank means that the job was not started.
    Cut after;    ///< It is filled in at the next stop or command.
    QString note; ///< It tells the user, for example, where an inexact undo has ended.
};

struct UserBreakpoint : BreakpointSpec {
    int id = 0;
    bool enabled = true;
    std::optional<RankId> onlyRank; ///< It is set if `ranks` has one member.
    // These come from the gdb of the first rank that has the breakpoint.
    QString file;
    int line = 0;
    bool pending = true;
    QString refused; ///< It says why the gdb of a rank has refused the breakpoint, and is empty if none has.
    int hits = 0;    ///< This is the sum over all ranks. It continues over re-executions.
};

enum class Severity { Info, Warning, Error };

/// The first difference between a re-execution and the recording.
struct Departure {
    RankId rank{0};
    EventIndex event{0};
    QString recorded; ///< This is the call as it was recorded.
    QString executed; ///< This is the call as it was executed.
    SourceLocation where;
    /// It is a text such as "the heap is not where it was: …", or empty if no buffer is known to have moved.
    QString memory;
    /// `memory` as the last part of a sentence: "; the heap …", or empty.
    [[nodiscard]] QString memoryPart() const {
        return memory.isEmpty() ? QString() : QStringLiteral("; ") + memory;
    }
};

/// The two frontiers of a point, which the user sees and can go to.
enum class Frontier { Past, Future };

/// How far the present execution has been compared with the recording.
struct ReplayComparison {
    bool again = false; ///< This execution is not the first of its recording.
    bool equal = true;  ///< The execution is equal as far as it has been compared.
    /// It has each rank's last event that was found equal, and is empty before there are ranks.
    QVector<EventIndex> compared;
    QVector<RankId> live; ///< These ranks have gone on after the end of the recording.
    /// By rank, the last event up to which the sent data is known to be equal too. Empty without
    /// --check-data.
    QVector<EventIndex> comparedData;
};

/// A message of which one half has been made and not the other.
struct OpenMessage {
    Message message; ///< It lacks the halves that this execution has not made.
    /// If it is false, the message is open in the recording, and this execution has made neither half again.
    bool made = true;
    /// For a receive with a chosen message, it is a text such as "held for the message from rank 2, event 7".
    /// Otherwise it is empty.
    QString held{};
    /// If the missing half belongs to a rank that has ended, it is a text such as "rank 1 killed by SIGKILL
    /// (Killed)". Otherwise it is empty.
    QString gone{};
    friend bool operator==(const OpenMessage&, const OpenMessage&) = default;
};

/// One numbered stop of the job, for the diagram. The places and reasons are indexed by rank.
struct StopSummary {
    int number = 0;
    Cut places;
    QVector<StopWhy> why; ///< None means that this stop did not stop the rank.
};

struct ExecutionSummary {
    int number = 1; ///< Executions are numbered in the order in which they were made.
    int from = 0;   ///< It shares its beginning with the execution of this number, or with none if that is 0.
    /// It says how the execution differs from the one that it came from, and is empty for the first.
    QString text;
    quint64 events = 0;
    bool shown = true;
    QString outcome{}; ///< It says how the execution has ended or what its ranks do, such as "still running".
};

/// The place at which a rank first differs between two executions.
struct ExecutionDifference {
    RankId rank{0};
    EventIndex same{0}; ///< This is the last event that is the same in both.
    QString first;  ///< It describes what follows in the first execution, and is empty if that ends there.
    QString second; ///< It describes what follows in the second execution.
};

/// Why ranks cannot resume, worded for one rank and for several; %1 names them. Empty if they can.
using Refusal = std::pair<QString, QString>;

} // namespace stopline::replay
