#pragma once

#include "replay/debugger/session/api/command_refusal.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/model/coverage/coverage.h"
#include "replay/protocol/seek_protocol.h"

namespace stopline::replay {

using PartHandler = std::function<void(const seek::Answer&)>;

/// Searches of the past. A function that returns a Status fails at once, or begins a search, which
/// SessionEvents::operationFinished() ends.
class SearchApi : public Interface {
  public:
    [[nodiscard]] virtual CommandRefusal refusalOfSearch() const = 0;
    /// Returns the text of refusalOfSearch(), which is empty if the past can be searched now.
    [[nodiscard]] QString whyNotSearch() const { return refusalOfSearch().text; }
    [[nodiscard]] virtual bool searching() const = 0;
    /// The result of the last search.
    [[nodiscard]] virtual const Status& searchResult() const = 0;
    /// Re-executes a job that has ended without checkpoints, so that its past can be searched.
    virtual Status revive() = 0;

    /// `verb` is one of the reverse verbs. It acts on the stopped ranks of the focus.
    [[nodiscard]] virtual QString whyNotReverse(Verb verb) const = 0;
    virtual Status reverse(Verb verb) = 0;

    /// The output lines of these ranks that contain the text. Lines are numbered from 0 in the order in which
    /// SessionEvents::outputAdded() completes them.
    [[nodiscard]] virtual QVector<qint64> findOutput(const QVector<RankId>& ranks,
                                                     const QString& text) const = 0;
    /// How much of the job's output those lines are chosen from.
    [[nodiscard]] virtual Coverage coverageOfOutput() const = 0;
    /// Takes a rank to the statement that printed the line.
    virtual Status goToOutput(qint64 line) = 0;
    /// Like goToOutput(), for the `nth` line with this text in a file that one of the ranks has written.
    virtual Status goToWritten(const QVector<RankId>& ranks, const QString& file, const QString& text,
                               int nth) = 0;
    /// Takes a rank to a result of its seeker.
    virtual Status goToSpot(RankId rank, const seek::Spot& spot) = 0;

    /// Why no replay can be compared with the live run now; empty if one can.
    [[nodiscard]] virtual QString whyNotVerify() const = 0;
    /// The verdicts on the intervals that the rank's past process has replayed, or on all of its history.
    /// There are none for a rank in the present. It is no operation, so the ranks may move meanwhile.
    virtual Task<std::vector<verify::Verdict>> verify(RankId rank, bool wholeHistory) = 0;
    /// Makes the tasks of verify() fail. Verification goes on in the background.
    virtual void stopVerifying() = 0;

    [[nodiscard]] virtual bool hasSeeker(RankId rank) const = 0;
    /// A query that moves no rank. The rank must have a seeker. `onPart` gets the partial answers, if it is
    /// not empty.
    virtual Task<seek::Answer> askSeeker(RankId rank, const seek::Query& query,
                                         const PartHandler& onPart) = 0;
    Task<seek::Answer> askSeeker(RankId rank, const seek::Query& query) {
        return askSeeker(rank, query, nullptr);
    }
    /// Returns true if a query has not been answered yet.
    [[nodiscard]] virtual bool seekerIsBusy(RankId rank) const = 0;
};

} // namespace stopline::replay
