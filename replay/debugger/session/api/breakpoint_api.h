#pragma once

#include "gdbmi/gdb/logged_message.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <deque>
#include <map>

namespace stopline::replay {

/// The user's breakpoints, watchpoints and logpoints. They outlast the job.
class BreakpointApi : public Interface {
  public:
    /// Returns the id, or 0 after telling the user why there can be no such breakpoint. A watched expression
    /// is evaluated in each rank's entry of `frames`, or else in the program's innermost frame.
    virtual int add(const BreakpointSpec& spec, const std::map<RankId, FrameId>& frames = {}) = 0;
    /// As add(), for a line or function.
    int addAt(const QString& location, const QString& condition = {}, std::optional<RankId> onlyRank = {}) {
        BreakpointSpec spec;
        spec.location = location;
        spec.condition = condition;
        if (onlyRank) {
            spec.ranks << *onlyRank;
        }
        return add(spec);
    }
    virtual void remove(int id) = 0;
    virtual void setEnabled(int id, bool enabled) = 0;
    /// An empty condition removes it. One that assigns is refused with a warning.
    virtual void setCondition(int id, const QString& condition) = 0;
    /// Each rank skips that many hits from now on.
    virtual void setIgnore(int id, int count) = 0;
    /// The ids of the breakpoints that have caused the rank's present stop.
    [[nodiscard]] virtual QVector<int> hitBy(RankId rank) const = 0;
    [[nodiscard]] virtual QVector<UserBreakpoint> list() const = 0;
    /// Returns true if every gdb concerned has accepted or refused the breakpoint.
    [[nodiscard]] virtual bool settled(int id) const = 0;
    /// The most recent messages of logpoints in this job.
    [[nodiscard]] virtual const std::deque<std::pair<RankId, mi::LoggedMessage>>& log() const = 0;
};

} // namespace stopline::replay
