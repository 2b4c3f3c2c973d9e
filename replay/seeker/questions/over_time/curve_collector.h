#pragma once

#include "replay/protocol/state_protocol.h"
#include "tracelib/format/logs/data_log.h"

#include <functional>
#include <map>
#include <set>
#include <tuple>

namespace stopline::states {

/// Keeps a bounded number of the points of a curve, and loses no spike.
class ThinnedCurve {
  public:
    void add(std::uint64_t event, const seek::VisitValue& value, double height);
    [[nodiscard]] std::uint64_t count() const { return m_count; }
    [[nodiscard]] std::vector<CurvePoint> points() const;

  private:
    struct Point {
        std::uint64_t number = 0; ///< It is zero if there is no such point.
        std::uint64_t event = 0;
        std::uint64_t bits = 0;
        double height = 0;
    };

    struct Stretch {
        Point lowest;
        Point highest;
        Point firstNan;

        void add(const Point& point);
    };

    void halve();

    std::vector<Stretch> m_stretches;
    std::uint64_t m_width = 1; ///< Each stretch stands for so many results.
    std::uint64_t m_count = 0;
    Point m_first;
    Point m_last;
    seek::VisitValue::Kind m_kind = seek::VisitValue::Kind::Missing;
};

/// Collects the results of small blocking reductions from the records of one rank's data log, in their order.
class CurveCollector {
  public:
    /// Gives bytes of the content stream. The result is shorter if the log lacks them.
    using Contents = std::function<std::string(std::uint64_t position, std::uint64_t size)>;

    void add(const trace::CallRecord& record, const Contents& contents);
    /// Returns the curves with several points, in the order of their first results.
    [[nodiscard]] std::vector<Curve> curves() const;

  private:
    using Elements = std::vector<ThinnedCurve>;

    /// The calls with the same function, place, arguments and kind of number.
    struct Site {
        std::string function;
        std::size_t order = 0;
        Elements all = {};
        std::vector<Elements> byTurn = {};
        std::uint64_t turn = 0;               ///< So many of its calls have directly preceded the latest one.
        std::set<std::uint64_t> lengths = {}; ///< These rows of calls lay between two other calls.
        std::uint64_t rows = 0;
    };

    std::map<std::tuple<std::uint32_t, std::uint32_t, seek::VisitValue::Kind>, Site> m_sites;
    Site* m_previous = nullptr; ///< It is null unless the last call with an event was a reduction.
    std::uint64_t m_lastEvent = 0;
};

} // namespace stopline::states
