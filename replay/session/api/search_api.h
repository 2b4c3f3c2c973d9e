#pragma once

#include "gdbmi/protocol/seek_protocol.h"
#include "replay/session/api/interface.h"
#include "replay/session/api/session_types.h"

namespace stopline::replay {

/// Searches of the past. A function that returns a Status fails at once, or begins a search, which
/// SessionEvents::operationFinished() ends.
class SearchApi : public Interface {
  public:
    /// Why the past cannot be searched now; empty if it can.
    [[nodiscard]] virtual QString whyNotSearch() const = 0;
    [[nodiscard]] virtual bool searching() const = 0;
    /// Of the last search.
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
    /// Takes a rank to the statement that printed the line.
    virtual Status goToOutput(qint64 line) = 0;

    [[nodiscard]] virtual bool hasSeeker(RankId rank) const = 0;
    /// A query that moves no rank. The rank must have a seeker.
    virtual void askSeeker(RankId rank, const seek::Query& query,
                           const std::function<void(const seek::Answer&)>& handler) = 0;
};

} // namespace stopline::replay
