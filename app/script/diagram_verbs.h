#pragma once

#include "app/script/verb_context.h"
#include "replay/analysis/iterations.h"

namespace stopline::app {

/// The diagram of the window in which a script runs.
class ScriptedDiagram {
  public:
    virtual ~ScriptedDiagram() = default;
    virtual void setFilter(const replay::CallFilter& filter) = 0;
    virtual void clearRange() = 0;
    virtual void selectTimes(TimeNs from, TimeNs to) = 0;
    virtual void selectEvents(replay::RunRange::Events events) = 0;
    virtual void showIteration(RankId rank, std::size_t loop, std::uint32_t number) = 0;
    virtual void showPanel(const QString& name) = 0;
    [[nodiscard]] virtual replay::RunRange range() const = 0;
    [[nodiscard]] virtual bool busy() const = 0;
    /// These two return the reason for a failure.
    virtual QString zoom(const QString& how) = 0;
    virtual QString savePicture(const QString& path) = 0;
};

/// The verbs filter, range, calls, matrix, profile, iterations, iteration, zoom and picture.
class DiagramVerbs {
  public:
    /// Nothing if the line has another verb.
    std::optional<Status> perform(const VerbContext& context);

  private:
    Status filter(const VerbContext& c);
    Status range(const VerbContext& c);
    Status calls(const VerbContext& c);
    Status statistics(const VerbContext& c);
    Status iterations(const VerbContext& c);
    Status iteration(const VerbContext& c);
    Status view(const VerbContext& c);

    ScriptedDiagram* m_diagram = nullptr; ///< null without a window
    replay::CallFilter m_filter;
    replay::RunRange m_range;
    std::unique_ptr<QObject> m_receiver; ///< clears the range when the timeline is replaced
};

} // namespace stopline::app
