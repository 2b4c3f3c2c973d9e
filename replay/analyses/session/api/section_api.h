#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/analyses/comparison/sections/section_report.h"
#include "replay/debugger/session/api/interface.h"

namespace stopline::replay {

/// Compares an array section at the past visits of a line with the good run, under the options of
/// ComparisonApi. The commands begin a search, as those of SearchApi do. SessionEvents::comparisonChanged()
/// announces changes.
class SectionApi : public Interface {
  public:
    /// If the runs differ, the ranks go to the first such visit, and the first element is followed.
    virtual Status start(const compare::SectionQuery& query) = 0;
    /// Starts an origin chain at one of SectionReport::elements().
    virtual Status follow(std::size_t element) = 0;

    /// Returns the last query that was started.
    [[nodiscard]] virtual const compare::SectionQuery& query() const = 0;
    [[nodiscard]] virtual bool comparing() const = 0;
    /// Returns null if there is none.
    [[nodiscard]] virtual const compare::SectionReport* report() const = 0;
    /// Returns why the last comparison has no report. The result is empty otherwise.
    [[nodiscard]] virtual const QString& error() const = 0;
    /// Returns true if the last command has started a chain of OriginApi.
    [[nodiscard]] virtual bool followedValue() const = 0;
};

} // namespace stopline::replay
