// Reads an expression in each set of a long history, and the curves in its log. No rank is restored.
#pragma once

#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/over_time/loop_question.h"
#include "replay/debugger/session/over_time/rank_reductions.h"
#include "replay/protocol/history/set_reading_protocol.h"

namespace stopline::replay {

struct HistoryFiles {
    StoredHistory stored;
    std::shared_ptr<const KeptProgram> kept = {}; ///< It is null if the program has not changed.

    [[nodiscard]] static HistoryFiles of(const HistoryApi& history) {
        return {.stored = history.stored(), .kept = history.keptProgram()};
    }
};

struct SetReadings {
    /// There is one entry for each complete set. The readings have only the integer that counts the steps.
    std::vector<MomentReadings> sets = {};
    QString counter = {};
    QStringList restarting = {}; ///< These integers of that loop are lower in a later set.
    QString loopPlace = {};      ///< This is the lineText() of the loop, if the sets have chosen it.
};

/// If `question` has no loop, this takes the likely time loop around the stacks of the first rank in the
/// sets.
Task<SetReadings> readSets(HistoryFiles history, QVector<RankId> ranks, states::Question question);
Task<states::SetsReply> readCurvesOfHistory(HistoryFiles history, RankId rank);

} // namespace stopline::replay
