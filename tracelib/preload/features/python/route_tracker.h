// Describes the main thread's stops by routes, and follows a route in a replay.
#pragma once

#include "tracelib/preload/features/python/conditions.h"

namespace stopline::preload {

/// LineStops owns it, and reports the lines of the main thread to it.
class RouteTracker {
  public:
    RouteTracker(trace::PythonControl& control, PythonConditions& conditions)
        : m_control(control), m_conditions(conditions) {}

    /// Routes start at the script's first line until MPI_Init returns.
    void startScript();
    /// Call it when an MPI call returns. Routes start here if it has made an event.
    void onReturn(std::uint64_t event, std::uint64_t calls);
    /// Call it when other lines are reported from now on, so earlier visits may be missing.
    void loseCount() { m_counted = false; }
    /// Counts a visit. Returns true if the wanted route ends here.
    bool visit(std::uint64_t line);
    [[nodiscard]] bool wants(std::uint64_t line) const;

    /// Extends the route to the line of the last visit.
    void addStop(std::uint64_t line);
    /// Does the same in a probe, which sees all lines and so needs only one hop.
    void describeVisit(std::uint64_t line);
    /// Does the same at the end of the wanted route.
    void adoptWanted();
    /// Call it when the thread goes on from a stop.
    void restartCount();

  private:
    struct Count {
        std::uint64_t line;
        std::uint64_t epoch;
        std::uint64_t visits;
    };
    static constexpr std::size_t kCounts = 1 << 16;

    bool follow(std::uint64_t line);

    trace::PythonControl& m_control;
    PythonConditions& m_conditions;
    bool m_counted = false;
    std::uint64_t m_epoch = 1; ///< Counts of other epochs are zero.
    /// This counts the visits of the last line. Zero means that the number is unknown.
    std::uint64_t m_visits = 0;
    // These give the position on the wanted route.
    std::uint64_t m_hop = 0;
    std::uint64_t m_hopVisits = 0;
    bool m_atRouteStart = false;
    Count m_counts[kCounts];
};

} // namespace stopline::preload
