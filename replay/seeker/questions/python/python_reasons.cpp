#include "replay/seeker/questions/python/python_reasons.h"

#include <algorithm>
#include <array>

namespace stopline::seek {

namespace {

/// What the replays have seen of a statement and its guards.
class ObservedTarget {
  public:
    void add(const PythonRecord& record) {
        using enum PythonRecord::Kind;
        if (record.kind == Target) {
            m_function = record.function;
            return;
        }
        m_isEntered = true;
        if (record.kind == Line) {
            ++m_runs;
        } else if (record.kind == Test) {
            m_guards[record.guard].begun[record.depth] = record;
        } else if (record.kind == Towards || record.kind == Away) {
            Guard& guard = m_guards[record.guard];
            guard.place = {{}, 0, 0, record.file, record.line, m_function};
            guard.encloses = record.encloses;
            Way& way = record.kind == Towards ? guard.towards : guard.away;
            ++way.count;
            way.last = std::exchange(guard.begun[record.depth], {});
        }
    }

    /// Adds the nearest guard that was tested, and those before it that have led away.
    void explain(const ObservedReplay& replay, std::vector<BranchOutcome>& outcomes) const {
        bool isFirst = true;
        for (const auto& [order, guard] : m_guards) {
            if (guard.towards.count + guard.away.count == 0) {
                continue;
            }
            if (std::exchange(isFirst, false) || (guard.away.count != 0 && !guard.encloses)) {
                addOutcome(replay, guard, true, outcomes);
                addOutcome(replay, guard, false, outcomes);
            }
            if (guard.encloses) {
                return;
            }
        }
    }

    [[nodiscard]] std::uint64_t runs() const { return m_runs; }
    [[nodiscard]] bool isUncalled() const { return !m_isEntered && m_function != "<module>"; }
    [[nodiscard]] const std::string& function() const { return m_function; }

  private:
    struct Way {
        std::uint64_t count = 0;
        PythonRecord last; ///< without a visit if the test began before the range
    };
    struct Guard {
        Spot place;
        bool encloses = false;
        std::map<std::uint64_t, PythonRecord> begun; ///< by depth
        Way towards;
        Way away;
    };

    static void addOutcome(const ObservedReplay& replay, const Guard& guard, bool leadsToLine,
                           std::vector<BranchOutcome>& outcomes) {
        constexpr std::size_t kMostEvaluated = 12;
        const Way& way = leadsToLine ? guard.towards : guard.away;
        const auto isSame = [&](const BranchOutcome& one) {
            return one.leadsToLine == leadsToLine && one.spot.place() == guard.place.place();
        };
        if (way.count == 0 || std::ranges::any_of(outcomes, isSame)) {
            return;
        }
        BranchOutcome outcome{leadsToLine, way.count, guard.place};
        if (way.last.visit.number != 0) {
            outcome.spot = replay.spotOf(way.last);
            outcome.spot.line = guard.place.line;
            outcome.spot.function = guard.place.function;
            if (outcomes.size() < kMostEvaluated) {
                outcome.operands = replay.evaluate(way.last);
            }
        }
        outcomes.push_back(std::move(outcome));
    }

    std::string m_function;
    bool m_isEntered = false;
    std::uint64_t m_runs = 0;
    std::map<int, Guard> m_guards;
};

/// By file and line.
using ObservedTargets = std::map<std::pair<std::string, int>, ObservedTarget>;

ObservedTargets observeTargets(const ObservedReplay& replay, const Window& whole, const WhyRequest& request,
                               const std::vector<std::string>& callees) {
    std::string observer =
        "Branches(" + ObservedReplay::literal(request.file) + ',' + std::to_string(request.line) + ",[";
    for (const std::string& name : callees) {
        observer += ObservedReplay::literal(name) + ',';
    }
    ObservedTargets targets;
    for (const Window& interval : replay.intervalsOf(whole)) {
        replay.run(interval, observer + "])", [&targets](const PythonRecord& record) {
            targets[{record.file, record.target}].add(record);
            return true;
        });
    }
    return targets;
}

} // namespace

LineReasons findPythonReasons(Inquiry& inquiry, const HistorySearch& search, const Window& whole,
                              const WhyRequest& request) {
    constexpr int kMostCallers = 3;
    const ObservedReplay replay(inquiry, search);
    ObservedTargets targets = observeTargets(replay, whole, request, {});
    if (targets.empty()) {
        throw SearchError("has run nothing of " + request.file +
                          " since MPI_Init, or that has no code from line " + std::to_string(request.line) +
                          " on");
    }
    if (targets.size() > 1) {
        throw SearchError("has run several files named " + request.file + "; add the folder");
    }
    LineReasons reasons{targets.begin()->first.second, targets.begin()->second.runs()};
    for (int level = 0; !targets.empty(); ++level) {
        std::vector<std::string> callees;
        for (const auto& [place, target] : targets) {
            if (target.isUncalled() && std::ranges::count(reasons.uncalled, target.function()) == 0) {
                reasons.uncalled.push_back(callees.emplace_back(target.function()));
            } else if (level == 0 || target.runs() == 0) { // a call that has run is of another function
                target.explain(replay, reasons.outcomes);
            }
        }
        if (level > 0) {
            inquiry.doubts.insert("runs Python, where callers are found by the function's name");
        }
        const bool goesOn = !callees.empty() && reasons.outcomes.empty() && level < kMostCallers;
        targets = goesOn ? observeTargets(replay, whole, request, callees) : ObservedTargets();
    }
    if (reasons.runs == 0 && reasons.outcomes.empty()) {
        inquiry.doubts.insert("shows only the Python code of its main thread since MPI_Init");
    }
    return reasons;
}

} // namespace stopline::seek
