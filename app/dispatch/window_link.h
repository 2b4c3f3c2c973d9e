// How commands that also work without a window keep the window in step.
#pragma once

#include "replay/model/summaries/iterations.h"

#include <QString>
#include <QVector>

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

/// The part of the window that such commands use. DispatchOptions borrows it; WindowScript implements it.
class WindowLink {
  public:
    virtual ~WindowLink() = default;
    /// Opens the panel that shows a command's result. A null text leaves its contents as they are.
    virtual void showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) = 0;
    virtual ScriptedDiagram& diagram() = 0;
    virtual void mapSources(const QString& from, const QString& to) = 0;
};

} // namespace stopline::app
