#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/analyses/comparison/report.h"
#include "replay/debugger/session/api/interface.h"

#include <memory>

namespace stopline::replay {

class GoodReplays;
class GoodRunApi;
class SectionApi;

/// Compares the execution on show with the recording of a good run. SessionEvents::comparisonChanged()
/// announces all changes.
class ComparisonApi : public Interface {
  public:
    [[nodiscard]] virtual const compare::Options& options() const = 0;
    /// Drops the report.
    virtual void setOptions(const compare::Options& options) = 0;

    /// Returns why no comparison can start now. The result is empty if one can.
    [[nodiscard]] virtual QString whyNot() const = 0;
    /// Compares the events so far, in the background. It replaces a comparison that is under way.
    virtual Status start() = 0;
    virtual void cancel() = 0;
    /// Returns nothing unless a comparison is under way.
    [[nodiscard]] virtual std::optional<int> percent() const = 0;
    /// Returns why the last comparison has no report. The result is empty otherwise.
    [[nodiscard]] virtual const QString& error() const = 0;
    /// Returns null if there is none.
    [[nodiscard]] virtual const compare::Report* report() const = 0;
    /// Returns true if the run has gone on since the report was made.
    [[nodiscard]] virtual bool outdated() const = 0;

    /// Begins a search, as those of SearchApi do. It follows the value of a difference to its origin. If the
    /// difference has no value, it takes the rank to the call. Without differences, number 0 compares the
    /// branches of pausedRank().
    virtual Status goTo(std::size_t difference) = 0;
    /// If no call differs, this returns a rank that is paused outside MPI, and so may hang. The shown rank
    /// goes first.
    [[nodiscard]] virtual std::optional<RankId> pausedRank() const = 0;
    /// Returns true if the last goTo() has started a chain of OriginApi.
    [[nodiscard]] virtual bool followedValue() const = 0;

    [[nodiscard]] virtual SectionApi& sections() = 0;
    [[nodiscard]] virtual GoodRunApi& goodRun() = 0;
    /// Returns further replays of the good run. They must not outlive the session.
    [[nodiscard]] virtual std::unique_ptr<GoodReplays> newGoodReplays() = 0;
};

} // namespace stopline::replay
